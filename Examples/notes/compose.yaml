# A web application with PostgreSQL and migrations: docs/guides/update.md.
name: notes
services:
  web:
    build: web
    image: notes
    ports: ["127.0.0.1:8080:8000"]
    environment: &database
      PGHOST: db
      PGUSER: postgres
      PGPASSWORD: ${DB_PASSWORD:?set it in .env}
    depends_on:
      migrate: {condition: service_completed_successfully}
    healthcheck:
      test: [CMD, bash, -c, "</dev/tcp/127.0.0.1/8000"]
      start_period: 30s
      start_interval: 1s
    restart: unless-stopped
  migrate:
    build: web
    image: notes
    entrypoint: [sh, /app/migrate.sh]
    environment: *database
    depends_on:
      db: {condition: service_healthy}
  db:
    image: postgres:17
    environment:
      POSTGRES_PASSWORD: ${DB_PASSWORD}
    volumes: [./postgres:/var/lib/postgresql/data]
    healthcheck:
      test: [CMD, pg_isready, -h, 127.0.0.1]
      start_period: 60s
      start_interval: 1s
    restart: unless-stopped
