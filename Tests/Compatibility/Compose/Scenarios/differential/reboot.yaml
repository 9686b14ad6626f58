# What starts again after a reboot. The format is described in ../compose_differential.py.
always:
  service: {restart: always}
  inside: trap exit TERM; can test -e /kept; touch /kept
  after: await lines 2
never:
  service: {restart: "no"}
  inside: trap exit TERM; echo ran
  # Podman has started all that it will, while Aether does so in the background.
  after: if [ $ENGINE = podman ]; then state $S; else await lines 2; fi
  difference: Reboot
  aether: "ran; ran"
