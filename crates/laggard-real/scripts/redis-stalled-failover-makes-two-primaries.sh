#!/bin/sh
# Redis 8.8.0: during a stalled FAILOVER, Sentinel promotes another replica, and the first target later becomes a second primary.
#
# One would expect: a primary that answers PING but reports the role of a replica is marked down only after
# down-after-milliseconds plus 20 s, which is 25 s here. Once Sentinel has promoted a replica, the old primary follows that one.
# What happens: the target of FAILOVER is in sync, but its announced port refuses connections. Sentinel's connection to the old
# primary blocks in PUBLISH. Sentinel marks that server down after little more than down-after-milliseconds, although it answers
# the PING of other clients, and promotes the other replica. When the target becomes reachable, it becomes a primary too.
# Both accept writes until Sentinel demotes the target, which then loses a write that it has acknowledged.
#
# Seen (the roles are those of the old primary, the target and the other replica):
#   before: master slave slave
#   Sentinel's connection to the old primary is blocked in PUBLISH
#   the old primary answers PING, and is marked down within 20 s
#   Sentinel has failed over: slave slave master
#   the target is reachable: slave master master
#   SET at the target, SET at the other: OK OK
#   Sentinel has demoted the target: slave slave master
#   the key that was set at the target, read at both: old old
#
# Needs Python 3.8 or later, micromamba and the network. Run by hand; fails if any of this changes.
set -eu
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
trap 'exit 1' HUP INT TERM
cd "$folder"
micromamba create --quiet --yes --prefix "$folder/redis" -c conda-forge redis-server==8.8.0 >/dev/null
cat >run.py <<'END'
import atexit, contextlib, select, signal, socket, subprocess, sys, threading, time

HOST = '127.0.0.1'
for number in signal.SIGHUP, signal.SIGTERM:
    signal.signal(number, lambda *_: sys.exit(1))

def call(port, *command):
    arguments = ['redis/bin/redis-cli', '-p', str(port), *map(str, command)]
    return subprocess.run(arguments, capture_output=True, text=True, timeout=30).stdout.strip()

def info(port):
    return dict(line.split(':', 1) for line in call(port, 'INFO').splitlines() if ':' in line)

def wait_until(condition):
    deadline = time.monotonic() + 90
    while not condition():
        assert time.monotonic() < deadline, 'the expected state was not reached in 90 s'
        time.sleep(0.1)

def start(settings, *flags):
    with socket.create_server((HOST, 0)) as free:
        port = free.getsockname()[1]
    with open(f'{port}.conf', 'w') as file:
        file.write('\n'.join([f'bind {HOST}', f'port {port}', f'logfile {port}.log', f'dbfilename {port}.rdb', *settings]))
    server = subprocess.Popen(['redis/bin/redis-server', f'{port}.conf', *flags])
    atexit.register(lambda: (server.kill(), server.wait()))
    wait_until(lambda: call(port, 'PING') == 'PONG')
    return port

def forward(client):
    with contextlib.suppress(OSError), client, socket.create_connection((HOST, target)) as server:
        while True:
            source = select.select([client, server], [], [])[0][0]
            data = source.recv(65536)
            if not data:
                return
            (server if source is client else client).sendall(data)

def run_proxy():
    proxy.listen()
    while True:
        threading.Thread(target=forward, args=(proxy.accept()[0],), daemon=True).start()

# The target announces the proxy's port, which refuses connections until the proxy runs.
proxy = socket.socket()
proxy.bind((HOST, 0))
announced = proxy.getsockname()[1]
primary = start(['repl-diskless-sync-delay 0'])
target = start([f'replicaof {HOST} {primary}', f'replica-announce-port {announced}'])
other = start([f'replicaof {HOST} {primary}'])

def show_roles(moment):
    print(f'{moment}:', *(info(port)['role'] for port in (primary, target, other)))

def has_logged(event):
    with open(f'{sentinel}.log') as log:
        return event in log.read()

def sentinel_is_blocked():
    clients = call(primary, 'CLIENT', 'LIST').splitlines()
    return any('name=sentinel-' in line and 'flags=b' in line and 'cmd=publish' in line for line in clients)

def answers_until_marked_down():
    assert call(primary, 'PING') == 'PONG'
    return has_logged('+sdown master')

call(primary, 'SET', 'key', 'old')
wait_until(lambda: call(target, 'GET', 'key') == call(other, 'GET', 'key') == 'old')
wait_until(lambda: call(primary, 'INFO', 'replication').count('state=online') == 2)
sentinel = start([f'sentinel monitor main {HOST} {primary} 1', 'sentinel down-after-milliseconds main 5000'], '--sentinel')
wait_until(lambda: has_logged(f'+sdown slave {HOST}:{announced}'))
assert not has_logged('+sdown master')
show_roles('before')

began = time.monotonic()
assert call(primary, 'FAILOVER', 'TO', HOST, announced, 'TIMEOUT', 5000) == 'OK'
wait_until(lambda: info(primary)['master_failover_state'] == 'failover-in-progress')
wait_until(sentinel_is_blocked)
print("Sentinel's connection to the old primary is blocked in PUBLISH")
wait_until(answers_until_marked_down)
waited = time.monotonic() - began
print(f'(marked down after {waited:.1f} s)', file=sys.stderr)
print('the old primary answers PING, and is marked down', 'within 20 s' if waited < 20 else 'later')
wait_until(lambda: has_logged('+switch-master'))
show_roles('Sentinel has failed over')

threading.Thread(target=run_proxy, daemon=True).start()
wait_until(lambda: info(target)['role'] == 'master')
show_roles('the target is reachable')
print('SET at the target, SET at the other:', call(target, 'SET', 'key', 'target'), call(other, 'SET', 'other-key', 'other'))
wait_until(lambda: has_logged(f'+convert-to-slave slave {HOST}:{announced}'))
wait_until(lambda: call(target, 'GET', 'other-key') == 'other')
show_roles('Sentinel has demoted the target')
print('the key that was set at the target, read at both:', call(target, 'GET', 'key'), call(other, 'GET', 'key'))
END
python3 run.py | tee seen
cat >expected <<'END'
before: master slave slave
Sentinel's connection to the old primary is blocked in PUBLISH
the old primary answers PING, and is marked down within 20 s
Sentinel has failed over: slave slave master
the target is reachable: slave master master
SET at the target, SET at the other: OK OK
Sentinel has demoted the target: slave slave master
the key that was set at the target, read at both: old old
END
diff expected seen
