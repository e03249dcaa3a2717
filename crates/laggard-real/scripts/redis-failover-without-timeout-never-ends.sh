#!/bin/sh
# Redis 7.4.7: FAILOVER without TIMEOUT never completes if the target is 2 s behind, and writes stay paused.
#
# One would expect: the primary pauses writes, the replica catches up, and the roles change. TIMEOUT would only limit the wait.
# What happens: without TIMEOUT, the primary goes on adding pings to its replication stream, about one a second. Its offset
# keeps growing, so the offset that the replica reports is never equal to it. With TIMEOUT, the same handover completes.
# Redis 7.0.15 behaves in the same way. In Redis 8.8.0, the handover also completes without TIMEOUT.
#
# Seen (the primary's failover state, and the role of the target):
#   FAILOVER, 20 s later         waiting-for-sync slave
#   FAILOVER TIMEOUT 60000       no-failover master
#
# Needs Python 3.8 or later, micromamba and the network. Run by hand; fails if any of this changes.
set -eu
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
trap 'exit 1' HUP INT TERM
cd "$folder"
micromamba create --quiet --yes --prefix "$folder/redis" -c conda-forge redis-server==7.4.7 >/dev/null
cat >run.py <<'END'
import atexit, contextlib, queue, signal, socket, subprocess, sys, threading, time

HOST = '127.0.0.1'
delay = 0
for number in signal.SIGHUP, signal.SIGTERM:
    signal.signal(number, lambda *_: sys.exit(1))

def call(port, *command):
    arguments = ['redis/bin/redis-cli', '-p', str(port), *map(str, command)]
    return subprocess.run(arguments, capture_output=True, text=True, timeout=30).stdout.strip()

def info(port):
    return dict(line.split(':', 1) for line in call(port, 'INFO').splitlines() if ':' in line)

def wait_until(condition):
    deadline = time.monotonic() + 50
    while not condition():
        assert time.monotonic() < deadline, 'the expected state was not reached in 50 s'
        time.sleep(0.1)

def start(*settings):
    with socket.create_server((HOST, 0)) as free:
        port = free.getsockname()[1]
    with open(f'{port}.conf', 'w') as file:
        file.write('\n'.join([f'bind {HOST}', f'port {port}', f'logfile {port}.log', f'dbfilename {port}.rdb', *settings]))
    server = subprocess.Popen(['redis/bin/redis-server', f'{port}.conf'])
    atexit.register(lambda: (server.kill(), server.wait()))
    wait_until(lambda: call(port, 'PING') == 'PONG')
    return port

def spawn(function, *arguments):
    threading.Thread(target=function, args=arguments, daemon=True).start()

def receive(source, in_flight, is_slow):
    with contextlib.suppress(OSError):
        while data := source.recv(65536):
            in_flight.put((time.monotonic() + delay * is_slow, data))

def deliver(in_flight, sink):
    with contextlib.suppress(OSError):
        while True:
            due, data = in_flight.get()
            time.sleep(max(0, due - time.monotonic()))
            sink.sendall(data)

# The proxy delays what the primary sends to the target.
def run_proxy():
    while True:
        client, server = proxy.accept()[0], socket.create_connection((HOST, primary))
        for source, sink in (client, server), (server, client):
            in_flight = queue.Queue()
            spawn(receive, source, in_flight, source is server)
            spawn(deliver, in_flight, sink)

def show(moment):
    print(f'{moment:28}', info(primary)['master_failover_state'], info(target)['role'])

proxy = socket.create_server((HOST, 0))
primary = start('repl-diskless-sync-delay 0')
spawn(run_proxy)
target = start(f'replicaof {HOST} {proxy.getsockname()[1]}')
call(primary, 'SET', 'key', 'old')
wait_until(lambda: 'state=online' in info(primary).get('slave0', '') and call(target, 'GET', 'key') == 'old')
delay = 2
call(primary, 'SET', 'key', 'new')
assert call(primary, 'FAILOVER', 'TO', HOST, target) == 'OK'
time.sleep(20)
show('FAILOVER, 20 s later')
assert call(primary, 'FAILOVER', 'ABORT') == 'OK'
call(primary, 'SET', 'key', 'newer')
assert call(primary, 'FAILOVER', 'TO', HOST, target, 'TIMEOUT', 60000) == 'OK'
wait_until(lambda: info(primary)['master_failover_state'] == 'no-failover')
show('FAILOVER TIMEOUT 60000')
END
python3 run.py | tee seen
cat >expected <<'END'
FAILOVER, 20 s later         waiting-for-sync slave
FAILOVER TIMEOUT 60000       no-failover master
END
diff expected seen
