# What starts again after a reboot. The format is described in ../compose_differential.py.
always:
  service: {restart: always}
  inside: trap exit TERM; can test -e /kept; touch /kept
  after: await lines 2
never:
  service: {restart: "no"}
  inside: trap exit TERM; echo ran
  after: for _ in $(seq 10); do lines 2 || sleep 0.5; done
  difference: Reboot
  aether: "ran; ran"
