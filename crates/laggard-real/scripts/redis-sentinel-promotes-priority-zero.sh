#!/bin/sh
# Redis 8.8.0: Sentinel promotes a former primary with replica-priority 0 and old data, and passes over an up-to-date replica.
#
# One would expect: a server with replica-priority 0 is never promoted, as redis.conf says.
# What happens: a former primary restarts while its successor is down, so it still has the role of a primary. In that role its
# INFO has no priority, and Sentinel assumes 100. That beats the healthy replica, whose priority is 200. The replica then copies
# the former primary, and loses a write that WAIT had confirmed.
#
# Seen:
#   after the first failover, the primary is: second
#   SET and WAIT at second: OK 1
#   priority of first, in its configuration and according to Sentinel: 0 100
#   after the second failover, the primary is: first
#   the key at first and third: old old
#
# Needs Python 3.8 or later, micromamba and the network. Run by hand; fails if any of this changes.
set -eu
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
trap 'exit 1' HUP INT TERM
cd "$folder"
micromamba create --quiet --yes --prefix "$folder/redis" -c conda-forge redis-server==8.8.0 >/dev/null
cat >run.py <<'END'
import atexit, json, signal, socket, subprocess, sys, time

HOST = '127.0.0.1'
ports, processes = {}, {}
for number in signal.SIGHUP, signal.SIGTERM:
    signal.signal(number, lambda *_: sys.exit(1))

def call(name, commands, *flags):
    arguments = ['redis/bin/redis-cli', '-p', str(ports[name]), *flags]
    return subprocess.run(arguments, input=commands, capture_output=True, text=True, timeout=30).stdout.strip()

def wait_until(condition):
    deadline = time.monotonic() + 90
    while not condition():
        assert time.monotonic() < deadline, 'the expected state was not reached in 90 s'
        time.sleep(0.2)

def configure(name, *settings):
    with socket.create_server((HOST, 0)) as free:
        ports[name] = free.getsockname()[1]
    with open(f'{name}.conf', 'w') as file:
        file.write('\n'.join([f'bind {HOST}', f'port {ports[name]}', f'logfile {name}.log', f'dbfilename {name}.rdb', *settings]))

def start(name, *flags):
    server = processes[name] = subprocess.Popen(['redis/bin/redis-server', f'{name}.conf', *flags])
    atexit.register(lambda: (server.kill(), server.wait()))
    wait_until(lambda: call(name, 'PING') == 'PONG')

def stop(name):
    call(name, 'SHUTDOWN SAVE')
    processes[name].wait(30)

def seen_by_sentinel(name, field):
    replicas = json.loads(call('sentinel', 'SENTINEL REPLICAS main', '--json'))
    return next((replica[field] for replica in replicas if int(replica['port']) == ports[name]), None)

def failovers():
    with open('sentinel.log') as log:
        return log.read().count('+switch-master')

def primary():
    port = int(call('sentinel', 'SENTINEL GET-MASTER-ADDR-BY-NAME main').split()[1])
    return next(name for name in ports if ports[name] == port)

configure('first', 'replica-priority 0')
start('first')
call('first', 'SET key old')
for name, priority in ('second', 10), ('third', 200):
    configure(name, f'replicaof {HOST} {ports["first"]}', f'replica-priority {priority}')
    start(name)
wait_until(lambda: call('second', 'GET key') == call('third', 'GET key') == 'old')
configure('sentinel', f'sentinel monitor main {HOST} {ports["first"]} 1', 'sentinel down-after-milliseconds main 5000')
start('sentinel', '--sentinel')
wait_until(lambda: all(seen_by_sentinel(name, 'master-link-status') == 'ok' for name in ('second', 'third')))

stop('first')
wait_until(lambda: failovers() == 1)
print('after the first failover, the primary is:', primary())
print('SET and WAIT at second:', *call('second', 'SET key new\nWAIT 1 20000').split()[:2])

stop('second')
start('first')
wait_until(lambda: seen_by_sentinel('first', 'role-reported') == 'master')
configured = call('first', 'CONFIG GET replica-priority').split()[1]
print('priority of first, in its configuration and according to Sentinel:', configured, seen_by_sentinel('first', 'slave-priority'))
wait_until(lambda: failovers() == 2)
print('after the second failover, the primary is:', primary())
print('the key at first and third:', call('first', 'GET key'), call('third', 'GET key'))
END
python3 run.py | tee seen
cat >expected <<'END'
after the first failover, the primary is: second
SET and WAIT at second: OK 1
priority of first, in its configuration and according to Sentinel: 0 100
after the second failover, the primary is: first
the key at first and third: old old
END
diff expected seen
