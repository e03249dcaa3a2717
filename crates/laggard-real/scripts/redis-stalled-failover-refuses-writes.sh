#!/bin/sh
# Redis 8.8.0: FAILOVER to a replica that the primary cannot connect to leaves no server that accepts writes, despite TIMEOUT.
#
# One would expect: writes are paused until the target has taken over, as the manual of FAILOVER describes. The manual also says
# that TIMEOUT is intended to set an upper bound on the write outage.
# What happens: the target is in sync, but its announced port refuses connections. The primary enters `failover-in-progress`,
# and answers new writes with READONLY instead of pausing them. It still does so after 20 s, although TIMEOUT is 5 s. The outage
# ends with FAILOVER ABORT, or when the target becomes reachable. The long wait is documented, because the manual limits TIMEOUT
# to the earlier state `waiting-for-sync`.
#
# Seen (the old primary's failover state, then the answers to SET at the old primary and at the target):
#   before                no-failover           OK | READONLY
#   FAILOVER              failover-in-progress  READONLY | READONLY
#   20 s later            failover-in-progress  READONLY | READONLY
#   FAILOVER ABORT        no-failover           OK | READONLY
#   second FAILOVER       failover-in-progress  READONLY | READONLY
#   target is reachable   no-failover           READONLY | OK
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

def write(port):
    return call(port, 'SET', 'key', 'value').split()[0]

def state():
    return info(primary)['master_failover_state']

def show(moment):
    print(f'{moment:21} {state():21} {write(primary)} | {write(target)}')

def fail_over():
    call(primary, 'SET', 'marker', marker := str(time.monotonic()))
    wait_until(lambda: call(target, 'GET', 'marker') == marker)
    assert call(primary, 'FAILOVER', 'TO', HOST, announced, 'TIMEOUT', 5000) == 'OK'
    wait_until(lambda: state() == 'failover-in-progress')

wait_until(lambda: 'state=online' in info(primary).get('slave0', ''))
wait_until(lambda: info(target)['master_link_status'] == 'up')
show('before')
fail_over()
show('FAILOVER')
time.sleep(20)
show('20 s later')
assert call(primary, 'FAILOVER', 'ABORT') == 'OK'
show('FAILOVER ABORT')
fail_over()
show('second FAILOVER')
threading.Thread(target=run_proxy, daemon=True).start()
wait_until(lambda: state() == 'no-failover')
show('target is reachable')
END
python3 run.py | tee seen
cat >expected <<'END'
before                no-failover           OK | READONLY
FAILOVER              failover-in-progress  READONLY | READONLY
20 s later            failover-in-progress  READONLY | READONLY
FAILOVER ABORT        no-failover           OK | READONLY
second FAILOVER       failover-in-progress  READONLY | READONLY
target is reachable   no-failover           READONLY | OK
END
diff expected seen
