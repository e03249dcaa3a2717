#!/bin/sh
# PostgreSQL 18.6: after a restart, a retry with ON CONFLICT DO NOTHING succeeds although the synchronous standby is away.
#
# One would expect: with synchronous replication, a client that repeats an idempotent INSERT until it succeeds without a warning
# knows that a standby has the row.
# What happens: no standby ever connects, so the first attempt waits, and so does a retry behind it. A restart of the primary
# closes their connections, and makes the row visible. The next retry writes nothing, so its commit does not wait, even if the
# transaction has an id. A retry with DO UPDATE waits, although it stores the same value.
#
# Seen (what each statement waits for, or all that the client receives):
#   first attempt  DO NOTHING             waits for SyncRep
#   retry          DO NOTHING             waits for transactionid
#   after restart  DO NOTHING             INSERT 0 0
#   after restart  DO NOTHING with an id  DO INSERT 0 0
#   after restart  DO UPDATE              waits for SyncRep
#
# Needs micromamba and the network. Run by hand; fails if any of this changes.
set -eu
folder=$(mktemp -d)
# PostgreSQL refuses to run as root.
owner=
if [ "$(id -u)" = 0 ]; then
  owner='runuser -u nobody --'
  chown nobody "$folder"
fi
bin=$folder/postgres/bin
control() { $owner "$bin/pg_ctl" "$@" --silent -D "$folder/data" -l "$folder/log"; }
trap 'control stop || true; wait; rm -rf "$folder"' EXIT
trap 'exit 1' HUP INT TERM
cd "$folder"
micromamba create --quiet --yes --prefix "$folder/postgres" -c conda-forge postgresql==18.6 >/dev/null
$owner "$bin/initdb" --no-sync --auth trust --username postgres data >/dev/null
cat >>data/postgresql.conf <<END
listen_addresses = ''
unix_socket_directories = '$folder'
synchronous_standby_names = 'standby'
END
control start
sql() { "$bin/psql" -XAt -h "$folder" -U postgres -c "$1"; }
sql 'SET synchronous_commit = local; CREATE TABLE request (id int PRIMARY KEY)' >/dev/null

number=0
show() {
  number=$((number + 1))
  (export PGAPPNAME=attempt$number; sql "$3" >"answer$number" 2>&1 || true; touch "ended$number") &
  for _ in $(seq 300); do
    if [ -e "ended$number" ]; then
      result=$(paste -sd ' ' "answer$number")
    else
      result=$(sql "SELECT 'waits for ' || wait_event FROM pg_stat_activity
                    WHERE application_name = 'attempt$number' AND wait_event IN ('SyncRep', 'transactionid')")
    fi
    [ -z "$result" ] || break
    sleep 0.1
  done
  printf '%-14s %-22s %s\n' "$1" "$2" "$result" | tee -a seen
}

insert='INSERT INTO request VALUES (1) ON CONFLICT (id)'
show 'first attempt' 'DO NOTHING' "$insert DO NOTHING"
show 'retry' 'DO NOTHING' "$insert DO NOTHING"
control restart
show 'after restart' 'DO NOTHING' "$insert DO NOTHING"
show 'after restart' 'DO NOTHING with an id' "DO 'BEGIN PERFORM pg_current_xact_id(); END'; $insert DO NOTHING"
show 'after restart' 'DO UPDATE' "$insert DO UPDATE SET id = excluded.id"
cat >expected <<'END'
first attempt  DO NOTHING             waits for SyncRep
retry          DO NOTHING             waits for transactionid
after restart  DO NOTHING             INSERT 0 0
after restart  DO NOTHING with an id  DO INSERT 0 0
after restart  DO UPDATE              waits for SyncRep
END
diff expected seen
