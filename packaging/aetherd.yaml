# Configuration of aetherd. Commented lines show the defaults. To apply a change: systemctl restart aetherd; workloads
# keep running.

# Address of the gateway. If other machines can reach it, configure tokens below.
#listen: 127.0.0.1:7443

# What happens to workloads when the daemon ends: keep or stop.
#onExit: keep

#trustDomain: aether.local

# Number of changes that are kept, so that watchers can resume.
#changesKept: 100000

# Issuer of user tokens (OpenID Connect or another one with a JSON Web Key Set).
#tokens:
#  issuer: https://login.example.com          # the `iss` claim
#  audience: aether                           # the `aud` claim
#  keySet: https://login.example.com/jwks     # or an absolute path

# Limit of requests per user.
#rate: {requestsPerSecond: 200, burst: 400}

#log: {level: info, format: text}             # debug, info, warning, error; text, json

# Aurae's gRPC API, always with mutual TLS.
#aurae:
#  listen: [/run/aurae/aurae.sock]            # also ADDRESS:PORT; []: off
#  pki: /etc/aurae/pki                        # default: the daemon's own authority

#images:
#  registries:
#    docker.io: {mirrors: [mirror.example.com]}

#apps:
#  allowUnsigned: false                       # true: accept unsigned apps; for development only
#  keys: /etc/aether/app-keys                 # up to 4 public keys, *.pem; default: apps/keys in the state directory
#  runningMax: 2048                           # per owner

# Self-updates of the daemon; disabled until /var/lib/aether/host/keys has a key. Not needed if packages update it.
#update:
#  confirmAfter: 60s                          # how long a new version must run to be confirmed
#  trialStarts: 1                             # how often it may be started without being confirmed
