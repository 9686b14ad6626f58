# The daemon in a machine. It leaves all TCP ports to the machine's work.
listen: unix:/run/aether/gateway.sock
onExit: stop
log: {level: warning}
