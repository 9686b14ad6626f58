# A web server that is built here, and Redis with a volume: docs/guides/compose.md.
name: counter
services:
  web:
    build: web
    ports: ["127.0.0.1:8080:8000"]
    environment:
      GREETING: ${GREETING:-hello}
    depends_on:
      cache: {condition: service_healthy}
    healthcheck:
      test: [CMD, bash, -c, "</dev/tcp/127.0.0.1/8000"]
      start_period: 30s
      start_interval: 1s
    restart: unless-stopped
  cache:
    image: redis:7
    user: root    # owns the new volume; the official image hands it to its own user
    command: --appendonly yes --dir /data --protected-mode no
    volumes: [data:/data]
    healthcheck:
      test: [CMD, redis-cli, ping]
      interval: 5s
      start_period: 30s
      start_interval: 1s
    restart: unless-stopped
volumes:
  data:
