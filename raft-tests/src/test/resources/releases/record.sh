#!/usr/bin/env bash
# Lets a release write the data that RecordedReleasesTest opens. Record each release once, and never again.
#
#   sudo unshare --net ./record.sh 2.0 DIRECTORY_WITH_ITS_TWO_JARS
#
# The nodes use the ports 1 to 3, so that nobody responds at the recorded addresses during a test.
# Beside each directory, NAME.txt has what that release returned for each key: its path, its version, and its value in Base64.
set -euo pipefail
release=$1
jars=$(realpath "$2")
here=$(realpath "$(dirname "$0")")
work=$(mktemp -d)
trap 'jobs -pr | xargs -r kill -9' EXIT
echo "The logs are in $work"
mkdir "$work/$release"
cd "$work/$release"
ip link set lo up

declare -A ports=([A]=1 [B]=2 [C]=3) pids=()
members=A=http://localhost:1,B=http://localhost:2,C=http://localhost:3
since() { [[ $release != first ]] && printf '%s\n' "$1" "$release" | sort --check=quiet --version-sort; }
jvm() { exec java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC "$@"; }
node() { (jvm -jar "$jars/raft-node.jar" "$@"); }
client() { (jvm -jar "$jars/raft-client.jar" -e "http://localhost:$port" "$@" </dev/null); }
http() { curl --silent --show-error --fail-with-body --location --max-time 30 -X "$1" "http://localhost:$port$2" "${@:3}"; }
await() {
    for _ in {1..300}; do
        "$@" &>/dev/null && return
        sleep 0.1
    done
    "$@"
}
ready() { await http GET "${1:-}/api/v1/kv?prefix=none"; }
reports() { http GET /api/v1/status | grep -q "$1"; }
start() {
    port=${ports[$1]}
    jvm -jar "$jars/raft-node.jar" --id "$1" --port "$port" --data "$2" "${@:3}" &>>"../$1.log" &
    pids[$1]=$!
    await http GET /livez
}
member() { start "$1" "$2" --peers "$(tr , '\n' <<<"$members" | grep -v "^$1" | paste -sd,)"; }
program() {
    port=1
    javac -proc:none -cp "$jars/raft-node.jar" -sourcepath "$here/../../java" -d ../classes "$here/../../java/io/raftlite/releases/$1.java"
    jvm -cp "$jars/raft-node.jar:../classes" "io.raftlite.releases.$1" "${@:2}" &>>../program.log &
    pids[A]=$!
}
crash() {
    for id; do
        kill -9 "${pids[$id]}"
        wait "${pids[$id]}" 2>/dev/null || true
    done
}

keys=(greeting gr%C3%B6%C3%9Fe app%2Flines gone late counter restored leased txn bytes a%20b%3Dc changed)
put() { http PUT "${3:-}/api/v1/kv/$1" --data-binary "$2" -H 'Content-Type: text/plain'; }
change() { http POST "$3/api/v1/compare-and-set" -H 'Content-Type: application/json' -d "{\"key\":\"changed\",\"expected\":\"$1\",\"value\":\"$2\"}"; }
content() {
    for key in "${keys[@]}"; do
        if http GET "${1:-}/api/v1/kv/$key?raw&binary=true" -D ../headers -o ../value 2>/dev/null; then
            echo "${1:-}/api/v1/kv/$key $(sed -nE 's/^etag: "([0-9]+).*/\1/Ip' ../headers) $(base64 -w0 ../value)"
        fi
    done
}

# Some keys get into a snapshot, and others only into the log.
fill() {
    local group=${1:-}
    put greeting "hello$group" "$group"
    put gr%C3%B6%C3%9Fe 'zwölf 😀' "$group"
    put app%2Flines $'one\ntwo' "$group"
    put gone soon "$group"
    if since 1.1; then
        put 'leased?ttl=60m' 'for an hour' "$group"
    fi
    if since 1.6; then
        local version=4
        since 2.0 && version=5
        http POST "$group/api/v1/members/upgrade" -H 'Content-Type: application/json' -d "{\"to\":$version}"
        printf '\0\377\200' >../bytes
        http PUT "$group/api/v1/kv/bytes?binary=true" --data-binary @../bytes -H 'Content-Type: application/octet-stream'
        put a%20b%3Dc 'an odd key' "$group"
    fi
    if since 2.0; then
        put 'changed?ttl=60m' 'at first' "$group"
        change 'at first' 'in the snapshot' "$group"
    fi
    if since 1.0; then
        http POST "$group/api/v1/snapshot"
    fi
    if since 2.0; then
        change 'in the snapshot' 'in the log' "$group"
    fi
    http DELETE "$group/api/v1/kv/gone"
    http POST "$group/submit" -H 'Content-Type: application/json' -H 'Idempotency-Key: once' -d '{"command":"SET late=1"}'
    if since 1.1; then
        http POST "$group/api/v1/txn" -H 'Content-Type: application/json' -d '{"then":[{"set":"txn","value":"done"}]}'
    fi
}

record_plain() {
    start A plain
    ready
    fill
    content >plain.txt
    http GET /api/v1/backup -o backup.raft
    if since 1.6; then
        client export --prefix '' --file export.jsonl
    fi
    crash A
}

# The log ends with a restore of another cluster's backup, and one more write.
record_restored() {
    start A restored --cluster other
    ready
    put counter 'is replaced'
    http POST '/api/v1/restore?force=true' --data-binary @backup.raft -H 'Content-Type: application/octet-stream'
    put restored yes
    content >restored.txt
    crash A
}

# The first snapshot is a backup, whose keys with a TTL are part of the cluster's id.
record_founded() {
    start A founded --restore backup.raft
    ready
    put restored yes
    content >founded.txt
    crash A
}

record_groups() {
    start A groups --groups
    await client groups create orders
    client groups create deleted
    client groups delete deleted --yes
    client groups create users
    fill_groups groups.txt
}

record_fixed() {
    program FixedGroups fixed
    fill_groups fixed.txt
}

fill_groups() {
    for group in /groups/orders /groups/users; do
        ready $group
        fill $group
        content $group >>"$1"
    done
    crash A
}

# B gets a new disk. Then it survives A and C, which return twice: before and after B has completed its recovery.
record_emergencies() {
    for id in A C B; do member $id ../$id; done
    ready
    fill
    content >member.txt
    if since 1.5; then
        crash B
        rm -r ../B
        member B ../B
        await client members repair B --yes
    fi
    await http GET '/api/v1/kv/late?consistency=stale'
    if since 1.1; then
        await http GET '/api/v1/kv/txn?consistency=stale'
    fi
    crash A C B
    cp -r ../B member
    since 1.0 || return 0
    if since 1.3; then
        member B ../B
        await client recover --lost A,C --yes
        crash B
        cp -r ../B planned
        cp member.txt planned.txt
    else
        node recover --members B --data ../B --yes
    fi
    if since 1.8; then
        cp -r ../B held
        cp member.txt held.txt
        for id in A C; do cp -r ../$id ../$id.copy && member $id ../$id.copy; done
        ready
        member B held
        await test -e held/held
        crash A B C
    fi
    member B ../B
    ready
    put counter 'after the recovery'
    content >recovered.txt
    if since 1.7; then
        member A ../A
        await reports left-behind
        crash A
        mv ../A left-behind
        cp member.txt left-behind.txt
    fi
    crash B
    mv ../B recovered
}

# The first run ends gracefully, and so leaves a digest. The second has a new version of the program, where that exists.
record_typed() {
    local second=Notes
    since 1.6 && second=VersionedNotes
    notes Notes first
    http POST /api/v1/snapshot
    kill "${pids[A]}"
    wait "${pids[A]}" || true
    notes $second second
    if since 1.6; then
        http POST /api/v1/members/upgrade -H 'Content-Type: application/json' -d '{"to":2}'
    fi
    http GET /api/v1/backup -o typed.raft
    crash A
}

# A state with an array has one more sum in the digest that a graceful stop leaves.
record_arrays() {
    program Tally arrays
    await grep -q counted ../program.log
    kill "${pids[A]}"
    wait "${pids[A]}" || true
}

notes() {
    program "$1" typed "$2"
    await grep -q "added $2" ../program.log
}

{
    record_plain
    record_restored
    record_emergencies
    if since 1.1; then
        record_fixed
        record_typed
    fi
    if since 1.2; then
        record_groups
    fi
    if since 2.0; then
        record_founded
        record_arrays
    fi
} >../responses.log

find . -name wal-spare.tmp -delete
jar --create --no-manifest --file "$here/$release.zip" .
