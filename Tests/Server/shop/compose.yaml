services:
  db:
    image: redis
    command: --appendonly yes --protected-mode no
    user: root
    volumes: [data:/data]
    healthcheck: {test: redis-cli ping, interval: 30s, timeout: 30s, start_period: 2m, start_interval: 2s}
    restart: always
  web:
    build: .
    environment: {VERSION: "${VERSION}"}
    ports: ["8091:8000"]
    depends_on: {db: {condition: service_healthy}}
    restart: always
    deploy:
      replicas: 2
      update_config: {order: start-first, failure_action: rollback}
    x-aether: {rollout: {timeout: 90s}}
volumes:
  data: {driver_opts: {size: 64m}}
