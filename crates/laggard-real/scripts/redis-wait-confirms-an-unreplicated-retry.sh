#!/bin/sh
# Redis 8.8.0 and Valkey 9.1.0: after a retry that finds its own write, WAIT counts a replica that does not have that write.
#
# One would expect: a client that has seen a value, and then gets 1 from WAIT, knows that one replica has the value. Redis 7.0.15
# behaves like that, and answers 0 in each of the rows below.
# What happens: a proxy holds back the replication stream. The first attempt stores a request id, and its WAIT answers 0. A retry
# on a new connection finds the id and writes nothing, and its WAIT answers 1. This agrees with the manual, which promises only
# to wait for the writes of the same connection. A retry that writes the same value again gets 0.
#
# Seen with both servers (the answer of WAIT, then whether the replica has the key):
#   first attempt    SET NX  0 | 0
#   same connection  SET NX  0 | 0
#   new connection   SET NX  1 | 0
#   new connection   GET     1 | 0
#   new connection   SET     0 | 0
#
# Needs Python 3.8 or later, micromamba and the network. Run by hand; fails if any of this changes.
set -eu
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
trap 'exit 1' HUP INT TERM
cd "$folder"
micromamba create --quiet --yes --prefix "$folder/redis" -c conda-forge redis-server==8.8.0 >/dev/null
micromamba create --quiet --yes --prefix "$folder/valkey" -c conda-forge valkey-server==9.1.0 >/dev/null
cat >run.py <<'END'
import atexit, contextlib, select, signal, socket, subprocess, sys, threading, time

HOST = '127.0.0.1'
for number in signal.SIGHUP, signal.SIGTERM:
    signal.signal(number, lambda *_: sys.exit(1))

def connect(port):
    stream = socket.create_connection((HOST, port), timeout=30).makefile('rw')
    def call(command):
        print(command, file=stream, flush=True)
        line = stream.readline().strip()
        has_body = line[0] == '$' and line != '$-1'
        return stream.readline().strip() if has_body else line[1:]
    return call

def wait_until(condition):
    deadline = time.monotonic() + 60
    while True:
        with contextlib.suppress(ConnectionRefusedError):
            if condition():
                return
        assert time.monotonic() < deadline, 'the expected state was not reached in 60 s'
        time.sleep(0.1)

def start(settings):
    with socket.create_server((HOST, 0)) as free:
        port = free.getsockname()[1]
    options = f'--bind {HOST} --port {port} --logfile {port}.log --dbfilename {port}.rdb {settings}'
    server = subprocess.Popen([sys.argv[1], *options.split()])
    atexit.register(lambda: (server.kill(), server.wait()))
    wait_until(lambda: connect(port)('PING') == 'PONG')
    return port

def forward(client):
    with contextlib.suppress(OSError), client, socket.create_connection((HOST, primary)) as server:
        while True:
            source = select.select([client, server], [], [])[0][0]
            data = source.recv(65536)
            if not data:
                return
            link_is_up.wait()
            (server if source is client else client).sendall(data)

def run_proxy():
    while True:
        threading.Thread(target=forward, args=(proxy.accept()[0],), daemon=True).start()

def show(who, call, name, command):
    call(command)
    print(f'{who:16} {name:7} {call("WAIT 1 500")} | {connect(replica)("EXISTS request")}')

link_is_up = threading.Event()
link_is_up.set()
proxy = socket.create_server((HOST, 0))
primary = start('--repl-diskless-sync-delay 0')
threading.Thread(target=run_proxy, daemon=True).start()
replica = start(f'--replicaof {HOST} {proxy.getsockname()[1]}')
first = connect(primary)
wait_until(lambda: first('SET ready yes') == 'OK' and first('WAIT 1 500') == '1')

link_is_up.clear()
show('first attempt', first, 'SET NX', 'SET request done NX')
show('same connection', first, 'SET NX', 'SET request done NX')
show('new connection', connect(primary), 'SET NX', 'SET request done NX')
show('new connection', connect(primary), 'GET', 'GET request')
show('new connection', connect(primary), 'SET', 'SET request done')
END
cat >expected <<'END'
first attempt    SET NX  0 | 0
same connection  SET NX  0 | 0
new connection   SET NX  1 | 0
new connection   GET     1 | 0
new connection   SET     0 | 0
END
for server in redis valkey; do
  echo "$server"
  python3 run.py "$server/bin/$server-server" | tee seen
  diff expected seen
done
