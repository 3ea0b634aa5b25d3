# Finds the collations in use whose library has changed, and checks what was sorted with them. `initdb` imports hundreds that nothing uses.

# Prints the query for them. PostgreSQL records the versions since 10, and that of the database's default since 15.
changed_collations() {
  echo "select oid, collname::text as name, collversion as recorded, pg_collation_actual_version(oid) as actual from (
      select oid, collname, collversion from pg_collation where oid in (
        select attcollation from pg_attribute where not attisdropped
        union select unnest(partcollation::oid[]) from pg_partitioned_table
        union select refobjid from pg_depend where refclassid = 'pg_collation'::regclass and deptype = 'n') offset 0
    ) used where collversion <> pg_collation_actual_version(oid)"
  [ "$major" -lt 15 ] || echo "union all select 'default'::regcollation::oid, 'default', datcollversion, pg_database_collation_actual_version(oid)
    from pg_database where datname = current_database() and datcollversion <> pg_database_collation_actual_version(oid)"
}

list_changed_collations() {
  [ "$major" -ge 10 ] || return 0
  ask -c "select 'collation-changed', regexp_replace(current_database() || '.' || name, '[[:cntrl:]]', ' ', 'g'), recorded, actual
    from ($(changed_collations)) changed" || tell collations-unread "$PGDATABASE"
}

# Scans each affected B-tree, and compares every key with the one before it. Arrays compare by their type's default operator class.
# An expression or predicate is evaluated only if it is built in, which means that pg_depend lists no function, operator or type for it.
check_sort_order() {
  [ -n "$(list_changed_collations)" ] || return 0
  tell sort-started "$PGDATABASE"
  scan -v changed="select oid from ($(changed_collations)) changed" <<'SQL'
set enable_seqscan = off;
set enable_sort = off;
select $block$do $$
declare
  one record;
  keys record;
  query text;
  plan json;
  state text := 'unsupported';
begin
  select i.*, relname, amname into one from pg_class c left join pg_index i on indexrelid = c.oid left join pg_am a on a.oid = relam
    where c.oid = current_setting('rekindle.relation')::oid;
  begin
    if extract(epoch from clock_timestamp()) >= current_setting('rekindle.deadline')::bigint then raise query_canceled; end if;
    if one.amname = 'btree' and not exists (select from pg_depend where classid = 'pg_class'::regclass and objid = one.indexrelid
      and refclassid in ('pg_proc'::regclass, 'pg_operator'::regclass, 'pg_type'::regclass)
      and refobjid not in (select enumtypid from pg_enum)) then
      select string_agg(format('(%s) %s as k%s', pg_get_indexdef(one.indexrelid, k + 1, false), (
            select format('collate %s.%I', collnamespace::regnamespace, collname) from pg_collation where oid = one.indcollation[k]
          ), k), ', ' order by k) as columns,
          string_agg(format('%s %s nulls %s', k + 1, case when one.indoption[k] & 1 = 1 then 'desc' else 'asc' end,
            case when one.indoption[k] & 2 = 2 then 'first' else 'last' end), ', ' order by k) as directions,
          string_agg(format('lag(k%1$s) over () as p%1$s', k), ', ') as previous,
          string_agg(format('when num_nulls(p%1$s, k%1$s) = 1 then false when array[p%1$s] <> array[k%1$s] then array[p%1$s] %2$s array[k%1$s]',
            k, case when one.indoption[k] & 1 = 1 then '<' else '>' end), ' ' order by k) as inversions
        into keys from generate_subscripts(one.indoption, 1) k;
      query := format('select %s from only %s where %s order by %s offset 0',
        keys.columns, one.indrelid::regclass, coalesce(pg_get_expr(one.indpred, one.indrelid), 'true'), keys.directions);
      execute 'explain (format json) ' || query into plan;
      if plan #>> '{0,Plan,Index Name}' = one.relname then
        execute format('select case count(*) when 0 then ''sorted'' else ''unsorted'' end from (select *, %s from (%s) s) pairs where case %s end',
          keys.previous, query, keys.inversions) into state;
      end if;
    end if;
  exception when query_canceled or others then state := sqlstate;
  end;
  perform set_config('rekindle.result', case state when 'sorted' then state else concat_ws(E'\t', 'collation',
    regexp_replace(concat(current_database(), '.', current_setting('rekindle.relation')::oid::regclass), '[[:cntrl:]]', ' ', 'g'),
    state, current_database(), one.amname) end, false);
end $$$block$ as block \gset
:report;
select count(*) as total,
  coalesce(string_agg(format($$set rekindle.result = ''; set rekindle.relation = %s; :block; :report;$$, c.oid), ' ' order by relpages), '') as statements
from pg_class c where :is_readable and c.oid in (
  select indexrelid from pg_index, generate_subscripts(indoption, 1) k, pg_opclass o, pg_am a
    where indisvalid and indcollation[k] in (:changed) and o.oid = indclass[k] and a.oid = opcmethod
      and amname not in ('hash', 'spgist') and opcname !~ '_(pattern|trgm)_ops$'
  union select partrelid from pg_partitioned_table where partstrat = 'r' and partcollation::oid[] && array(:changed)
) and relkind <> 'I' \gset
select 'sort-total', :total;
:statements
SQL
}
