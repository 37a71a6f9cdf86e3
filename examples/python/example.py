"""Hands a job to one of two workers, with a transaction, a lease and a watch."""

import sys
from urllib.parse import urlsplit

import etcd3gw

KEY = "jobs/python"

if len(sys.argv) != 2 or not (url := urlsplit(sys.argv[1])).port:
    sys.exit("give the URL of a node, such as http://127.0.0.1:2379")
client = etcd3gw.client(url.hostname, url.port, protocol=url.scheme, timeout=60)

client.put(KEY, "waiting")
[(value, job)] = client.get(KEY, metadata=True)
print("the job is", value.decode())

# The comparison and the write are one step, so only one worker gets the job.
for worker in ("ann", "bob"):
    if client.replace(KEY, "waiting", worker):
        print(worker, "has the job")

# The key ends with its lease, after 60 s.
client.put(KEY, "done", lease=client.lease(60))

# A watch can begin in the past, so it misses no change since the read.
events, cancel = client.watch(KEY, start_revision=int(job["mod_revision"]) + 1)
for event in events:
    print("changed to", event["kv"]["value"].decode())
    if event["kv"]["value"] == b"done":
        cancel()
