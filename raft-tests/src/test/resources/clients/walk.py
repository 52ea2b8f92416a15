# Uses a node through the package that openapi-python-client has generated, and prints what it sees.
import sys
import uuid

from raft_lite import Client
from raft_lite.api.store import await_lock, get_key, give_place_back, open_lease, put_key, take_place, transact, watch
from raft_lite.models import OpenLease, Text, Transaction, TransactionIfItem, TransactionThenItem

client = Client(sys.argv[1])

put = put_key.sync("app/a", client=client, body=Text('say "hi"'))
print("get", get_key.sync("app/a", client=client).value)
print("missing", get_key.sync("app/b", client=client).code)

swap = Transaction(if_=[TransactionIfItem("app/a", version=put.index)], then=[TransactionThenItem(set_="app/a", value="2")])
print("transaction", transact.sync(client=client, body=swap).results[0].key)
print("again", transact.sync(client=client, body=swap).code)

news = watch.sync(client=client, prefix="app/", from_=put.index)
print("watch", *[change.value for change in news.changes])
print("quiet", len(watch.sync(client=client, prefix="app/", from_=news.index, wait="10ms").changes))

leases = [open_lease.sync(client=client, body=OpenLease("10m")).lease for _ in range(2)]
first, second = [take_place.sync("jobs/nightly", client=client, lease=lease, idempotency_key=uuid.uuid4().hex, body=Text("ann")) for lease in leases]
print("holder", get_key.sync(first.key, client=client).value, "ahead", second.ahead)
give_place_back.sync(first.key, client=client)
print("released, ahead", await_lock.sync(second.key, client=client, wait="1m").ahead)
