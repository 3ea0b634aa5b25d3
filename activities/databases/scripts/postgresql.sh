# Needs PostgreSQL's client programs. Sessions are read-only, and every statement has a time limit.
#
# Arguments: database and user (each may be empty), the time budget in seconds; then pairs of a figure's name and its query.
seconds=$3
shift 3
deadline=$(($(date +%s) + seconds))

export PGOPTIONS="-c default_transaction_read_only=on -c statement_timeout=$((seconds + 5))s -c lock_timeout=5s"

if command -v pg_isready >/dev/null 2>&1; then
  pg_isready -q -t 5 >/dev/null 2>&1
  ready=$?
  tell ready "$ready"
  [ "$ready" -eq 0 ] || exit 0
fi

receiver=pg_stat_wal_receiver
# PostgreSQL 9.5 lacks that view.
[ "$(ask -c "select to_regclass('$receiver') is null")" != t ] || receiver="(select ''::text as status where false) r"

# A standby tries to reach a restarted primary every five seconds. An attempt that goes to the address of the deleted
# pod hangs until TCP gives up after about 130 s, because the WAL receiver ignores connect_timeout.
connecting="select exists (select from pg_stat_activity where backend_type = 'walreceiver') and not exists (select from $receiver)"
attempts=0
wait_until=$(($(date +%s) + (seconds < 200 ? seconds * 4 / 5 : 160)))
while [ "$attempts" -lt 20 ] && [ "$attempts" -lt $((seconds / 4)) ] && [ "$(date +%s)" -lt "$wait_until" ] &&
  [ "$(ask -c "select pg_is_in_recovery() and not exists (select from $receiver where coalesce(status, 'streaming') = 'streaming')")" = t ]; do
  [ "$(ask -c "$connecting")" = t ] || attempts=$((attempts + 1))
  sleep 1
done

failures="select coalesce(sum(checksum_failures), 0) from pg_stat_database"
# pg_settings omits what the user may not see; current_setting would fail.
server=$(ask -c "select current_setting('server_version_num')::int / 10000, current_setting('server_version'),
  case when pg_is_in_recovery() then 'yes' else 'no' end,
  case when exists (select from pg_settings where name = 'primary_conninfo' and setting <> '')
    or exists (select from $receiver) then 'yes' else 'no' end,
  coalesce((select status from $receiver limit 1), 'none'), current_setting('data_checksums')")
status=$?
tell server-status "$status"
if [ "$status" -ne 0 ]; then
  case $(psql -X -w -c '' 2>&1) in
    *'authentication failed'* | *'no password supplied'*) tell login-failed "authentication failed for user $PGUSER" ;;
    *'pg_hba.conf'*) tell login-failed "pg_hba.conf does not allow user $PGUSER" ;;
    *'role "'*'does not exist'* | *'not permitted to log in'*) tell login-failed "role $PGUSER does not exist or cannot log in" ;;
    *'database "'*'does not exist'*) tell login-failed "database $PGDATABASE does not exist" ;;
    *'permission denied for database'*) tell login-failed "user $PGUSER may not connect to database $PGDATABASE" ;;
  esac
  exit 0
fi
tell server "$server"
major=${server%%"$tab"*}
tell failures-before "$(ask -c "$failures")"

databases="from pg_database where datallowconn and not datistemplate and datconnlimit <> -2
  and ('$(printf %s "$database" | sed "s/'/''/g")' in ('', datname))"
ask -c "select 'denied-database', datname $databases and not has_database_privilege(oid, 'connect')"
databases="$databases and has_database_privilege(oid, 'connect')"
size='pg_database_size(oid)'
names=$(ask -c "select datname $databases order by datname")
tell databases-status "$?"
plan_time "$(ask -c "select ceil(sum($size) / 1048576) $databases")"

# Runs the SQL on standard input, which builds separate `:statements` for each relation. Locks and snapshots are therefore
# short, and a failure affects one relation. `:report` prints the relation's result and limits the next statement to the remaining time.
scan() {
  {
    cat <<'SQL'
set search_path = pg_catalog;
set row_security = off;
set jit = off;
set max_parallel_workers_per_gather = 0;
set enable_bitmapscan = off;
set zero_damaged_pages = off;
set ignore_checksum_failure = off;
set rekindle.result = '';
set rekindle.deadline = :'deadline';
set rekindle.max_mib = :'max_mib';
select $$select current_setting('rekindle.result') where set_config('statement_timeout',
  greatest(1000, 1000 * (current_setting('rekindle.deadline')::bigint - extract(epoch from clock_timestamp())))::bigint::text,
  false) <> ''$$ as report \gset
-- A standby has no data of UNLOGGED relations.
select $$(c.relpersistence = 'p' or c.relpersistence = 'u' and not pg_is_in_recovery())$$ as is_readable \gset
SQL
    cat
  } | psql -X -q -A -t -w -F "$tab" -v deadline="$deadline" -v max_mib="${sampling:+$statement_mib}" "$@" 2>/dev/null | summarize
}

# The output of an exec is limited to 1 MiB, so catalogs and indexes that were read are only counted.
summarize() {
  catalogs=0 catalog_bytes=0 indexes=0 tables=0 table_bytes=0
  while IFS= read -r line; do
    case $line in
      "catalog$tab"*) catalogs=$((catalogs + 1)) catalog_bytes=$((catalog_bytes + ${line##*"$tab"})) ;;
      "index$tab"*"${tab}read") indexes=$((indexes + 1)) && show_progress "$PGDATABASE: read $indexes indexes" ;;
      "rows$tab"*)
        printf '%s\n' "$line"
        bytes=${line%"$tab"*"$tab"*}
        tables=$((tables + 1)) table_bytes=$((table_bytes + ${bytes##*"$tab"}))
        show_progress "$PGDATABASE: read $tables tables, $((table_bytes / 1048576)) of the server's $total_mib MiB"
        ;;
      *) printf '%s\n' "$line" ;;
    esac
  done
  printf 'scanned\t%s\t%s\t%s\t%s\n' "$PGDATABASE" "$catalogs" "$catalog_bytes" "$indexes"
}

read_tables() {
  scan <<'SQL'
set enable_seqscan = on;
set enable_indexscan = off;
set enable_indexonlyscan = off;
select $$select c.oid, c.relpages, c.relpersistence, c.relkind,
    regexp_replace(concat_ws('.', current_database(), n.nspname, c.relname), '[[:cntrl:]]', ' ', 'g') as name,
    case when n.nspname in ('pg_catalog', 'information_schema') then 'catalog'
      when exists (select from pg_depend where classid = 'pg_class'::regclass and objid = c.oid and deptype = 'e') then 'extension'
      else 'user' end as origin
  from pg_class c join pg_namespace n on n.oid = c.relnamespace
  where c.relkind in ('r', 'm', 'p') and :is_readable
    and (n.nspname <> 'pg_catalog' or has_table_privilege(c.oid, 'select')
      or c.oid = 'pg_largeobject'::regclass and pg_relation_size(c.oid) > 0)
    and (n.nspname <> 'information_schema' or has_table_privilege(c.oid, 'select'))$$ as tables \gset
begin isolation level repeatable read;
select 'tables', current_database(), count(*) from (:tables) t;
select 'unlogged', name from (:tables) t where relpersistence = 'u' and origin = 'user';
select 'partitioned', name from (:tables) t where relkind = 'p';
with t as (:tables) select 'inherits', child.name, parent.name
  from pg_inherits join t child on child.oid = inhrelid join t parent on parent.oid = inhparent;
select string_agg(format($$set rekindle.result = ''; set rekindle.relation = %L; set rekindle.name = %L; set rekindle.origin = %L; :block; :report;$$,
  oid, name, origin), ' ' order by relpages, name) as statements from (:tables) t \gset
commit;
:report;
select $block$do $$
declare
  one record;
  total bigint := 0;
  bytes bigint := 0;
  toast_bytes bigint := 0;
  toast text := 'pages';
  result text;
begin
  select oid::regclass as name, relkind, relispopulated, reltoastrelid into one
    from pg_class where oid = current_setting('rekindle.relation')::oid;
  begin
    if not found then raise undefined_table; end if;
    if one.relkind <> 'p' and one.relispopulated then
      toast_bytes := coalesce(pg_relation_size(nullif(one.reltoastrelid, 0)), 0);
      bytes := pg_relation_size(one.name) + toast_bytes;
      if extract(epoch from clock_timestamp()) >= current_setting('rekindle.deadline')::bigint then raise query_canceled; end if;
      if bytes / 1048576 > nullif(current_setting('rekindle.max_mib'), '')::bigint then raise query_canceled; end if;
      -- A whole-row value fetches the row's TOAST values, which also reveals missing chunks.
      execute format('select count(*), %s from only %s t',
        case when one.reltoastrelid <> 0 then 'sum(pg_column_size(t.*))' else '0' end, one.name) into total;
      if toast_bytes > 0 then
        begin
          execute format('select count(*) from %s', one.reltoastrelid::regclass);
        exception when insufficient_privilege then
          toast := 'values';
          bytes := bytes - toast_bytes;
        end;
      end if;
    end if;
    result := case current_setting('rekindle.origin') when 'catalog' then concat_ws(E'\t', 'catalog', bytes)
      else concat_ws(E'\t', 'rows', current_setting('rekindle.name'), total, bytes, current_setting('rekindle.origin'), toast) end;
  exception
    when undefined_table then result := concat_ws(E'\t', 'dropped', current_setting('rekindle.name'));
    when query_canceled or others then result := concat_ws(E'\t', 'unread', current_setting('rekindle.name'), sqlstate, bytes);
  end;
  perform set_config('rekindle.result', result, false);
end $$$block$ as block \gset
:statements
select 'counted', current_database();
SQL
}

# Reads the first, middle and last page of each table, the largest first. Only a row shows that there is data, so the deadline
# applies once one was seen. A table within 512 KiB, which EBS loads as one block, is counted.
sample_tables() {
  scan <<'SQL'
set rekindle.has_rows = '';
select $block$do $$
declare
  relation regclass := current_setting('rekindle.relation')::oid;
  pages bigint;
  total bigint;
  is_counted boolean;
begin
  if current_setting('rekindle.has_rows') <> ''
    and extract(epoch from clock_timestamp()) >= current_setting('rekindle.deadline')::bigint then return; end if;
  pages := pg_relation_size(relation) / current_setting('block_size')::int;
  if pages is null then return; end if;
  is_counted := pages <= 64;
  if is_counted then
    execute format('select count(t.ctid) from only %s t', relation) into total;
  else
    set local enable_seqscan = off;
    execute format('select count(*), sum(pg_column_size(t.*)) from only %s t where ctid = any($1)', relation) into total
      using array(select format('(%s,%s)', page, item)::tid from unnest(array[0, pages / 2, pages - 1]) page, generate_series(1, 3) item);
    if total = 0 then
      execute format('select count(*) from (select from only %s limit 1) s', relation) into total;
      is_counted := total = 0;
    end if;
  end if;
  if total > 0 then perform set_config('rekindle.has_rows', 'yes', false); end if;
  perform set_config('rekindle.result', concat_ws(E'\t', 'sampled', current_setting('rekindle.name'), total, is_counted::int), false);
exception when query_canceled or others then
  perform set_config('rekindle.result', concat_ws(E'\t', 'unsampled', current_setting('rekindle.name'), sqlstate), false);
end $$$block$ as block \gset
select coalesce(string_agg(format($$set rekindle.result = ''; set rekindle.relation = %s; set rekindle.name = %L; :block; show rekindle.result;$$,
  oid, name), ' ' order by relpages desc), '') as statements
from (
  select c.oid, c.relpages, regexp_replace(concat_ws('.', current_database(), n.nspname, c.relname), '[[:cntrl:]]', ' ', 'g') as name
  from pg_class c join pg_namespace n on n.oid = c.relnamespace
  where c.relkind in ('r', 'm') and c.relispopulated and not c.relhassubclass and :is_readable and n.nspname not in ('pg_catalog', 'information_schema')
    and not exists (select from pg_depend where classid = 'pg_class'::regclass and objid = c.oid and deptype = 'e')
  order by c.relpages desc limit 1000
) t \gset
set statement_timeout = '10s';
:statements
SQL
}

# Without amcheck, an ordered scan reads the leaf pages of a B-tree. Expressions and predicates are never evaluated: they are user code.
read_indexes() {
  scan <<'SQL'
set enable_seqscan = off;
set enable_sort = off;
select $$from pg_index i join pg_class c on c.oid = i.indexrelid join pg_namespace n on n.oid = c.relnamespace
  where i.indisvalid and c.relkind = 'i' and :is_readable and n.nspname not in ('pg_catalog', 'pg_toast')$$ as indexes \gset
select 'indexes', count(*) :indexes;
:report;
select $block$do $$
declare
  one record;
  query text;
  plan json;
  state text := 'unsupported';
begin
  select i.*, c.relname, c.relam into one from pg_index i join pg_class c on c.oid = i.indexrelid
    where i.indexrelid = current_setting('rekindle.relation')::oid;
  begin
    if extract(epoch from clock_timestamp()) >= current_setting('rekindle.deadline')::bigint then raise query_canceled; end if;
    if one.relam = (select oid from pg_am where amname = 'btree') and one.indexprs is null and one.indpred is null then
      select format('select count(*) from (select from only %s order by %s offset 0) s', one.indrelid::regclass,
          string_agg(format('%I %s nulls %s', attname, case when one.indoption[k] & 1 = 1 then 'desc' else 'asc' end,
            case when one.indoption[k] & 2 = 2 then 'first' else 'last' end), ', ' order by k))
        into query from generate_subscripts(one.indoption, 1) k
        join pg_attribute on attrelid = one.indrelid and attnum = one.indkey[k];
      execute 'explain (format json) ' || query into plan;
      if plan #>> '{0,Plan,Plans,0,Index Name}' = one.relname then
        execute query;
        state := 'read';
      end if;
    end if;
  exception when query_canceled or others then state := sqlstate;
  end;
  perform set_config('rekindle.result', concat_ws(E'\t', 'index',
    regexp_replace(concat(current_database(), '.', one.indexrelid::regclass), '[[:cntrl:]]', ' ', 'g'), state), false);
end $$$block$ as block \gset
select coalesce(string_agg(format($$set rekindle.result = ''; set rekindle.relation = %s; :block; :report;$$, i.indexrelid),
  ' ' order by c.relpages), '') as statements :indexes \gset
:statements
SQL
}

if [ -n "$sampling" ]; then
  ask -c "select datname $databases order by $size desc" | while IFS= read -r name; do
    export PGDATABASE="$name"
    sample_tables
    if is_bound_reached; then break; fi
  done
fi

printf '%s\n' "$names" | while IFS= read -r name; do
  [ -n "$name" ] || continue
  if is_bound_reached; then tell postponed "$name" && continue; fi
  export PGDATABASE="$name"
  show_progress "$name: reading the tables"
  tell listed "$name"
  ask -c "select E'database\t' || current_database() || E'\t' || pg_database_size(current_database())"
  ask -c "select E'invalid-index\t' || regexp_replace(current_database() || '.' || indexrelid::regclass, '[[:cntrl:]]', ' ', 'g')
    from pg_index where not indisvalid"
  list_changed_collations
  # Work queues. A large table with many deletions has a retention period instead, and must not empty.
  ask -c "select 'turnover', regexp_replace(concat_ws('.', current_database(), schemaname, s.relname), '[[:cntrl:]]', ' ', 'g'), n_tup_del
    from pg_stat_user_tables s join pg_class c on c.oid = s.relid
    where greatest(n_live_tup, c.reltuples) < 1000 and n_tup_del > 10 * greatest(n_live_tup, c.reltuples, 50)
    order by n_tup_del desc limit 200"
  read_tables
done

while [ "$#" -ge 2 ]; do
  # Never committed: some functions write even in a read-only transaction (large objects, before PostgreSQL 16).
  answer=$(ask -c "begin read only; select ($2)::numeric")
  printf 'figure\t%s\t%s\n' "$1" "$answer"
  shift 2
done

# Indexes get the time that the tables have left.
printf '%s\n' "$names" | while IFS= read -r name; do
  [ -n "$name" ] || continue
  if is_bound_reached || { [ -n "$sampling" ] && [ "$total_mib" -gt "$statement_mib" ]; }; then tell postponed-indexes "$name" && continue; fi
  export PGDATABASE="$name"
  show_progress "$name: reading the indexes"
  check_sort_order
  if command -v pg_amcheck >/dev/null 2>&1 &&
    [ "$(ask -c "select 1 from pg_extension where extname = 'amcheck' and current_setting('is_superuser') = 'on'")" = 1 ]; then
    found=$(export PGOPTIONS="$PGOPTIONS -c statement_timeout=$((deadline - $(date +%s) + 5))s" &&
      until_deadline pg_amcheck --no-password --heapallindexed 2>/dev/null)
    printf 'amcheck\t%s\t%s\n' "$name" "$?"
    printf '%s\n' "$found" | while IFS= read -r line; do
      case $line in 'heap table "'* | 'btree index "'*) tell damaged "$line" ;; esac
    done | uniq | head -n 50
  else
    printf 'amcheck\t%s\tabsent\n' "$name"
    read_indexes
  fi
done
tell failures-after "$(ask -c "$failures")"
