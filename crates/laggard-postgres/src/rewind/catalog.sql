-- Everything through which a read can have an effect. The columns are: how a statement uses it, its
-- name, whether it has an effect itself, and the code that it runs. Objects from 16384 on are not
-- PostgreSQL's own.
with entry (kind, name, has_effect, code) as (
  -- A function of a row can also be written like a column.
  select case when pronargs = 1 and typtype = 'c' then 'name' else 'call' end,
         proname,
         provolatile = 'v' or lanname not in ('c', 'internal', 'plpgsql', 'sql'),
         case when provolatile <> 'v' and lanname in ('plpgsql', 'sql') then
           concat_ws(' ', pg_get_function_arguments(p.oid), pg_get_function_sqlbody(p.oid), prosrc)
         end
    from pg_catalog.pg_proc p
    join pg_catalog.pg_language l on l.oid = prolang
    left join pg_catalog.pg_type t on t.oid = proargtypes[0]
   where provolatile = 'v' or (p.oid >= 16384 and lanname not in ('c', 'internal'))
  union all
  select 'call', proname, false, concat(aggtransfn, '() ', aggfinalfn, '()')
    from pg_catalog.pg_aggregate join pg_catalog.pg_proc p on p.oid = aggfnoid
   where p.oid >= 16384
  union all
  select 'operator', oprname, false, concat(oprcode, '()')
    from pg_catalog.pg_operator where oid >= 16384
  union all
  select 'name', typname, false, concat(castfunc::regproc, '()')
    from pg_catalog.pg_cast c join pg_catalog.pg_type t on t.oid in (castsource, casttarget)
   where c.oid >= 16384
  union all
  select 'name', typname, false, pg_get_constraintdef(c.oid)
    from pg_catalog.pg_constraint c join pg_catalog.pg_type t on t.oid = contypid
   where c.oid >= 16384
  union all
  select 'name', relname, relkind = 'f', case when relkind = 'v' then pg_get_viewdef(oid) end
    from pg_catalog.pg_class where oid >= 16384 and relkind in ('f', 'v')
  union all
  select 'name', relname, false, inhrelid::regclass::text
    from pg_catalog.pg_inherits join pg_catalog.pg_class c on c.oid = inhparent
   where relkind in ('p', 'r')
  union all
  select 'name', relname, false, pg_get_expr(polqual, polrelid)
    from pg_catalog.pg_policy join pg_catalog.pg_class c on c.oid = polrelid
)
select kind, name, has_effect or coalesce(length(code), 0) > 50000, left(coalesce(code, ''), 50000)
  from entry
