"""Small versions of publicly reported races. Each is followed by a fix."""

import time


def start_job(db):
    db.at_primary("insert into {t} values (3)")
    db.at_primary("update {t} set state = 'running' where id = 3")


def test_race_job_record(db):
    """missed: insert into"""
    start_job(db)
    assert db.at_replica("select state from {t} where id = %s", 3)


def test_ok_job_record_from_the_primary_after_a_miss(db):
    start_job(db)
    sql = "select state from {t} where id = %s"
    assert db.at_replica(sql, 3) or db.at_primary(sql, 3)


def test_race_live_feed(db):
    """missed: set state"""
    db.at_primary("update {t} set state = 'done', n = n + 1 where id = 1")
    assert db.at_replica("select state, n from {t} where id = 1") == [("done", 1)]


def test_ok_live_feed_retries_until_the_version_is_there(db, attempts):
    [(written_version,)] = db.at_primary(
        "update {t} set state = 'done', n = n + 1 where id = 1 returning n"
    )
    for _ in attempts:
        [(state, version)] = db.at_replica("select state, n from {t} where id = 1")
        if version >= written_version:
            break
    assert state == "done"


def test_race_unfollow(db):
    """missed: delete from"""
    db.at_primary("delete from {t} where id = 1")
    assert db.at_replica("select id from {t}") == [(2,)]


def test_ok_unfollow_at_the_primary(db):
    db.at_primary("delete from {t} where id = 1")
    assert db.at_primary("select id from {t}") == [(2,)]


def test_race_schema_cache(db):
    """missed: add column"""
    db.at_primary("alter table {t} add column colour text")
    sql = "select attname from pg_attribute where attrelid = %s::regclass"
    assert ("colour",) in db.at_replica(sql, db.table)


def test_ok_schema_cache_from_the_primary(db):
    db.at_primary("alter table {t} add column colour text")
    sql = "select attname from pg_attribute where attrelid = %s::regclass"
    assert ("colour",) in db.at_primary(sql, db.table)


def test_race_move_inside_a_transaction(db):
    # The read is stale even without lag, because the write is not committed yet.
    with db.primary.transaction():
        db.at_primary("update {t} set state = 'moved' where id = 1")
        db.at_replica("select state from {t} where id = 1")


def test_ok_move_at_the_primary(db):
    with db.primary.transaction():
        db.at_primary("update {t} set state = 'moved' where id = 1")
        db.at_primary("select state from {t} where id = 1")


def test_ok_primary_for_two_seconds_after_a_write(db):
    # This is correct if the lag is at most two seconds.
    db.at_primary("insert into {t} values (3)")
    written_at = time.monotonic()

    def find_row():
        wrote_recently = time.monotonic() - written_at < 2
        read = db.at_primary if wrote_recently else db.at_replica
        return read("select id from {t} where id = 3")

    assert find_row()
    time.sleep(2.1)
    assert find_row()
