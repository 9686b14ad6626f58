#!/bin/sh
# Runs the migrations that the database has not had yet.
set -eu
psql -qc 'create table if not exists migrations (name text primary key)'
for file in /app/migrations/*.sql; do
  [ -z "$(psql -Atc "select name from migrations where name = '$file'")" ] || continue
  psql -q -v ON_ERROR_STOP=1 -f "$file"
  psql -qc "insert into migrations values ('$file')"
done
