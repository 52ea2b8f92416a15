# Makes the calls of operations.json through the package that openapi-python-client has generated, and prints their statuses.
import importlib
import json
import keyword
import pathlib
import re
import sys

from raft_lite import Client, models, types

results = {"urls": json.loads(pathlib.Path("urls.json").read_text())}


def snake(name):
    name = re.sub("[A-Z]", lambda letter: "_" + letter[0].lower(), name)
    return name + "_" if keyword.iskeyword(name) or name == "all" else name


def resolve(step):
    """Replaces each "$call.field" by that field of the last response to the call."""
    return json.loads(re.sub(r'"\$(\w+)\.(\w+)"', lambda name: json.dumps(results[name[1]][name[2]]), json.dumps(step)))


for step in map(resolve, json.loads(pathlib.Path("operations.json").read_bytes())):
    source = next(pathlib.Path("raft_lite/api").glob(f"*/{snake(step['call'])}.py"))
    call = importlib.import_module(".".join(source.with_suffix("").parts)).sync_detailed
    arguments = {snake(name): value for name, value in step.get("query", {}).items()}
    if isinstance(step.get("body"), str):
        arguments["body"] = types.File(step["body"].encode())
    elif "body" in step:
        declared = call.__annotations__["body"]
        kind = getattr(declared, "__args__", [declared])[0]
        arguments["body"] = kind.from_dict(step["body"]) if hasattr(kind, "from_dict") else step["body"]
    if "file" in step:
        arguments["body"] = types.File(pathlib.Path(step["file"]).read_bytes())
    path = [step["path"]] if "path" in step else []

    response = call(*path, client=Client(results["urls"][step.get("at", "store")]), **arguments)

    print(step["call"], response.status_code.value)
    if isinstance(response.parsed, models.Problem) and "status" not in step:
        print(response.parsed.detail)
    if response.parsed is None:
        sys.exit("the response was not read")
    if hasattr(response.parsed, "to_dict"):
        results[step["call"]] = response.parsed.to_dict()
