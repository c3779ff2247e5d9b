"""client.py INTERVAL_MS ADDRESS...: commits numbered rows, and prints each acknowledgement as JSON.

Every address has its own connection, so a dead server never delays the attempt at another one.
A connection to a standby stays open, and its first insert after the promotion succeeds.
"""
import itertools
import json
import os
import socket
import sys
import threading
import time

import psycopg2

PORT = 5432
INTERVAL_S = int(sys.argv[1]) / 1000
INSERT = "insert into numbers values (%s) returning pg_postmaster_start_time()::text"
rows = itertools.count(1)


def connect(address):
    # libpq would wait for at least two seconds, and the kernel repeats a SYN only after one
    socket.create_connection((address, PORT), INTERVAL_S).close()
    connection = psycopg2.connect(
        host=address, port=PORT, sslmode="disable", gssencmode="disable", connect_timeout=2,
        tcp_user_timeout=500, keepalives_idle=1, keepalives_interval=1)
    connection.autocommit = True
    return connection


def commit_row(connection, address):
    row = next(rows)
    with connection.cursor() as cursor:
        cursor.execute(INSERT, (row,))
        server = cursor.fetchone()[0]
    commit = {"row": row, "atMs": time.time() * 1000, "address": address, "server": server}
    os.write(sys.stdout.fileno(), f"{json.dumps(commit)}\n".encode())


def write_rows(address):
    connection = None
    while True:
        started = time.monotonic()
        try:
            if connection is None or connection.closed:
                connection = connect(address)
            commit_row(connection, address)
        except (OSError, psycopg2.Error):
            pass  # no primary is at this address now
        time.sleep(max(0, started + INTERVAL_S - time.monotonic()))


for argument in sys.argv[2:]:
    threading.Thread(target=write_rows, args=(argument,)).start()
