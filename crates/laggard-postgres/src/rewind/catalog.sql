-- Everything through which a read can have an effect. The columns are: how a statement uses it, its
-- name, its schema unless a search path may lead there, whether it has an effect itself, and the code
-- that it runs. Objects from 16384 on are not PostgreSQL's own.
with entry (kind, name, namespace, effect, code) as (
  -- A function of a row can also be written like a column.
  select case when pronargs = 1 and typtype = 'c' then 'name' else 'call' end,
         proname,
         pronamespace,
         case when lanname in ('plpgsql', 'sql') then
                case provolatile when 'v' then 'if it writes' else 'no' end
              -- These are volatile only because their results vary.
              when lanname in ('c', 'internal') and proname in (
                'clock_timestamp', 'gen_random_uuid', 'random', 'random_normal', 'timeofday',
                'uuid_generate_v4', 'uuidv4', 'uuidv7'
              ) then 'no'
              else 'yes' end,
         case when lanname in ('plpgsql', 'sql') then
           concat_ws(' ', pg_get_function_arguments(p.oid), pg_get_function_sqlbody(p.oid), prosrc)
         end
    from pg_catalog.pg_proc p
    join pg_catalog.pg_language l on l.oid = prolang
    left join pg_catalog.pg_type t on t.oid = proargtypes[0]
   where provolatile = 'v' or (p.oid >= 16384 and lanname not in ('c', 'internal'))
  union all
  select 'call', proname, pronamespace, 'no', concat(aggtransfn, '() ', aggfinalfn, '()')
    from pg_catalog.pg_aggregate join pg_catalog.pg_proc p on p.oid = aggfnoid
   where p.oid >= 16384
  union all
  select 'operator', oprname, oprnamespace, 'no', concat(oprcode, '()')
    from pg_catalog.pg_operator where oid >= 16384
  union all
  select 'name', typname, null, 'no', concat(castfunc::regproc, '()')
    from pg_catalog.pg_cast c join pg_catalog.pg_type t on t.oid in (castsource, casttarget)
   where c.oid >= 16384
  union all
  select 'name', typname, null, 'no', pg_get_constraintdef(c.oid)
    from pg_catalog.pg_constraint c join pg_catalog.pg_type t on t.oid = contypid
   where c.oid >= 16384
  union all
  select 'relation', relname, relnamespace, case relkind when 'f' then 'yes' else 'no' end,
         case when relkind = 'v' then pg_get_viewdef(oid) end
    from pg_catalog.pg_class where oid >= 16384 and relkind in ('f', 'v')
  union all
  select 'relation', relname, relnamespace, 'no', concat('table ', inhrelid::regclass)
    from pg_catalog.pg_inherits join pg_catalog.pg_class c on c.oid = inhparent
   where relkind in ('p', 'r')
  union all
  select 'relation', relname, relnamespace, 'no', pg_get_expr(polqual, polrelid)
    from pg_catalog.pg_policy join pg_catalog.pg_class c on c.oid = polrelid
), paths (words) as (
  select concat_ws(' ', (select reset_val from pg_catalog.pg_settings where name = 'search_path'),
                   string_agg(distinct proconfig::text, ' '))
    from pg_catalog.pg_proc where proconfig is not null
), hidden as materialized (
  select n.oid, nspname from pg_catalog.pg_namespace n, paths
   where nspname <> all (current_schemas(true)) and strpos(lower(words), lower(nspname)) = 0
     and nspname not in (select rolname from pg_catalog.pg_roles)
)
select kind, name, coalesce(nspname, ''), case when length(code) > 50000 then 'yes' else effect end,
       left(coalesce(code, ''), 50000)
  from entry left join hidden on hidden.oid = namespace
