# PostgreSQL with a synchronous standby on another node. Applications in the network `shop` write to db-1.
# It uses the nodes' own PostgreSQL 15, and trusts every member of the network.
kind: Pod
metadata: {name: db}
spec:
  replicas: 2
  replicaVolumes: [{name: data}]
  network: {name: shop}
  initContainers:
    - name: open
      command: [chmod, "777", /srv]
      mounts: [{volume: data, target: /srv}]
  containers:
    - name: main
      user: 65534
      mounts: [{volume: data, target: /srv}]
      environment: {PGDATA: /srv/db, PGUSER: postgres, PATH: "/usr/lib/postgresql/15/bin:/usr/bin"}
      probes: {readiness: {tcp: 5432}}
      stop: {signal: SIGINT}
      command:
        - /bin/sh
        - -ec
        - |
          if [ ! -d $PGDATA ]; then
            rm -rf /srv/new
            if [ $AETHER_REPLICA = 1 ]; then
              initdb -D /srv/new -U postgres
              printf 'host all all all trust\nhost replication all all trust\n' >>/srv/new/pg_hba.conf
            else
              until pg_basebackup -h db-1 -D /srv/new -R --checkpoint fast; do sleep 1; done
            fi
            mv /srv/new $PGDATA
          fi
          rm -f $PGDATA/postmaster.pid
          exec postgres -h '*' -k '' -c synchronous_standby_names='*' -c wal_keep_size=1GB -c dynamic_shared_memory_type=mmap
