#!/bin/sh
# redis-py 8.2.1: one INCR counts twice with `Redis(host, port)`, and once with `from_url` for the same address.
#
# One would expect: both ways to make a client have the same defaults, and a client without `socket_timeout` waits for its answer.
# What happens: both give up on an answer after 5 s. `Redis(host, port)` then sends the command again without a word, as it does
# when the connection closes. So INCR counts twice, and SET NX is refused by its own first attempt. A client from `from_url`
# sends nothing again and raises an error. A proxy loses the first answer, and closes the connection or stays silent.
#
# Seen with Redis 7.0.15 (what the call gives, then the stored value):
#   Redis(host, port)  closed  INCR    2 | 2
#   Redis(host, port)  closed  SET NX  None | mine
#   Redis(host, port)  silent  INCR    2 after 5 s | 2
#   from_url(url)      closed  INCR    ConnectionError | 1
#   from_url(url)      closed  SET NX  ConnectionError | mine
#   from_url(url)      silent  INCR    TimeoutError after 5 s | 1
#
# Needs Python 3.10 or later, pip, redis-server and the network. Run by hand; fails if any of this changes.
set -eu
folder=$(mktemp -d)
server=
trap '[ -z "$server" ] || kill "$server"; rm -rf "$folder"' EXIT
cd "$folder"
python3 -m pip install --quiet --target packages redis==8.2.1
redis-server --port 0 --unixsocket redis.sock --save '' >/dev/null &
server=$!
until [ -S redis.sock ]; do kill -0 "$server"; sleep 0.1; done
cat >run.py <<'END'
import select, socket, threading, time
import redis

listener = socket.create_server(('127.0.0.1', 0))
host, port = listener.getsockname()
faults = []  # How the proxy loses the answer to the next write.

def forward(client):
    fault = None
    with client, socket.socket(socket.AF_UNIX) as server:
        server.connect('redis.sock')
        while True:
            source = select.select([client, server], [], [])[0][0]
            data = source.recv(65536)
            if not data or (source is server and fault == 'closed'):
                return
            if source is client:
                if faults and b'the-key' in data:
                    fault = faults.pop()
                server.sendall(data)
            elif not fault:
                client.sendall(data)

def accept():
    while True:
        threading.Thread(target=forward, args=(listener.accept()[0],), daemon=True).start()

threading.Thread(target=accept, daemon=True).start()
direct = redis.Redis(unix_socket_path='redis.sock', decode_responses=True)
clients = {
    'Redis(host, port)': lambda: redis.Redis(host, port),
    'from_url(url)': lambda: redis.from_url(f'redis://{host}:{port}'),
}
for name, connect in clients.items():
    for fault, command in [('closed', 'INCR'), ('closed', 'SET NX'), ('silent', 'INCR')]:
        direct.delete('the-key')
        faults.append(fault)
        client = connect()
        start = time.monotonic()
        try:
            result = client.incr('the-key') if command == 'INCR' else client.set('the-key', 'mine', nx=True)
        except redis.RedisError as error:
            result = type(error).__name__
        waited = int(time.monotonic() - start) // 5 * 5
        after = f' after {waited} s' if waited else ''
        print(f'{name:18} {fault}  {command:7} {result}{after} | {direct.get("the-key")}')
END
PYTHONPATH=packages python3 run.py | tee seen
cat >expected <<'END'
Redis(host, port)  closed  INCR    2 | 2
Redis(host, port)  closed  SET NX  None | mine
Redis(host, port)  silent  INCR    2 after 5 s | 2
from_url(url)      closed  INCR    ConnectionError | 1
from_url(url)      closed  SET NX  ConnectionError | mine
from_url(url)      silent  INCR    TimeoutError after 5 s | 1
END
diff expected seen
