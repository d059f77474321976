# SPDX-License-Identifier: Apache-2.0
# Debian's PostgreSQL on a local volume of node-2, with a client that records each acknowledged row.
# shellcheck shell=sh disable=SC2154 # scenario.sh sets the variables

postgres=$work/pg/usr/lib/postgresql/15/bin
volume=/opt/local-path-provisioner/db
export PGPORT=30432 PGUSER=postgres PGCONNECT_TIMEOUT=5 PGTCPUSERTIMEOUT=10000

# collect_postgres unpacks the packages, which would otherwise start a server on this machine, and adds their libraries.
collect_postgres() (
  install_missing /usr/share/doc/libpq5/copyright:libpq5 xmllint:libxml2-utils
  mkdir "$work/pg" && cd "$work/pg" && apt-get download -qq postgresql-15 postgresql-client-15 || exit
  for package in *.deb; do dpkg-deb -x "$package" . && rm "$package" || exit; done
  rm -r usr/lib/postgresql/15/lib/bitcode usr/share/locale
  echo postgres:x:70:70::/:/bin/sh >passwd || exit
  ldd "$postgres/postgres" "$postgres/initdb" "$postgres/pg_isready" | grep -o '/lib[^ ]*\.so[^ ]*' | sort -u \
    | xargs cp -L --parents -t . && chmod -R a+rX .
)

install_postgres() {
  for host; do tar -c -C "$work" pg | on "$host" tar -x -C /opt || return; done
}

start_database() {
  on node-2 mkdir -p -m 0777 $volume && kubectl apply -f Tests/EndToEnd/Support/postgres.yaml \
    && within 180 sql 'create extension amcheck; create table rows (id bigint primary key, text text)' \
    && sql "insert into rows select -n, repeat(md5(n::text), 8) from generate_series(1, 100000) n"
}

sql() { timeout 60 "$postgres/psql" -h "$network.11" -XAtq -v ON_ERROR_STOP=1 -c "$1"; }

# start_client also changes old rows, so that checkpoints write all over the table.
start_client() {
  : >"$work/acknowledged" && : >"$work/writes"
  while [ -e "$work/writes" ]; do
    seq "$(date +%s)000" "$(date +%s)199" | sed "s/.*/update rows set text = md5(text) where id = -(& * 7919 % 100000); \
      insert into rows values (&, 'new') on conflict (id) do update set text = 'again' returning id;/" \
      | timeout 20 "$postgres/psql" -h "$network.11" -XAtq -v ON_ERROR_STOP=1 2>/dev/null | cat >>"$work/acknowledged"
    sleep 0.1
  done &
  client=$!
}

stop_client() { rm "$work/writes" && wait "$client"; }

# keeps_writing: the database acknowledges another row.
keeps_writing() { within 30 has_more_than "$(wc -l <"$work/acknowledged")"; }
has_more_than() { [ "$(wc -l <"$work/acknowledged")" -gt "$1" ]; }

# is_whole ROWS: the database is sound, and has these rows.
is_whole() {
  within 60 sql 'select 1' && "$postgres/pg_amcheck" -h "$network.11" --heapallindexed --parent-check postgres \
    && sql 'select id from rows' | sort >"$work/stored" && [ -s "$1" ] \
    && sort -u "$1" | comm -23 - "$work/stored" >"$work/lost" && head "$work/lost" && [ ! -s "$work/lost" ]
}

is_on() { same "$1" "$(kubectl -n shop get pod db-0 -o 'jsonpath={.spec.nodeName}')"; }
is_unready() { api GET "/api/v1/nodes/$1" | satisfies '.status.conditions[] | select(.type == "Ready") | .status != "True"'; }
