"""Writes and reads items through boto3 until FOLDER/stop exists, or checks all acknowledged ones.

Usage: checked-load.py FOLDER load|check. Any request that fails after the SDK's own retries ends it.
"""

import os
import pathlib
import sys
import time
import uuid

import boto3
from botocore.config import Config

folder = pathlib.Path(sys.argv[1])
attempts = int(os.environ.get("LOAD_ATTEMPTS", 10))
config = Config(connect_timeout=1, read_timeout=5, retries={"mode": "standard", "max_attempts": attempts})
table = boto3.resource("dynamodb", config=config).Table("Load")


def check(key):
    assert table.get_item(Key={"id": key}, ConsistentRead=True).get("Item") == {"id": key}, key + " is lost"


if sys.argv[2] == "check":
    keys = (folder / "acknowledged").read_text().split()
    for key in keys:
        check(key)
    print(len(keys), "acknowledged items are present")
else:
    longest = 0
    with open(folder / "acknowledged", "a", buffering=1) as acknowledged:
        while not (folder / "stop").exists():
            key, start = uuid.uuid4().hex, time.monotonic()
            table.put_item(Item={"id": key})
            print(key, file=acknowledged)
            check(key)
            longest = max(longest, time.monotonic() - start)
            time.sleep(0.2)
    print(f"no request failed; the longest write and read took {longest:.1f} s")
