x-probe: &probe
  build: { context: .., dockerfile: testdata/Dockerfile }

services:
  # Its script looks at what the last start has left, and destroys it.
  tidy:
    <<: *probe
    profiles: [each]
    command:
      - sh
      - -c
      - if [ -f /starts ]; then mv /starts /before; fi; echo 'a $${X}' | sed 's/$${X}/b/' >/filled; exec gosu nobody probe
  member:
    <<: *probe
    profiles: [each]
    scale: 2
    command: [sh, -c, 'chown app /srv; umask 077; exec probe "$$HOSTNAME" "$$(hostname -i)" "$$(printenv SHAPE)"']

  replaced: { <<: *probe, profiles: [signals], command: sh -c "true; exec probe -saves=/saved" }
  child: { <<: *probe, profiles: [signals], command: sh -c "probe -saves=/saved; true" }
  passes:
    <<: *probe
    profiles: [signals]
    command: [sh, -c, 'probe -saves=/saved & trap "kill $$!; wait" TERM; wait']

  # Two programs run side by side, and the output of one goes through a pipe.
  pair:
    <<: *probe
    profiles: [pair]
    command: [sh, -c, 'probe -job -fails=9 -starts=/once 2>&1 | cut -c21- >/said; probe -listen=:8080 & exec probe']
    healthcheck: { test: 'wget -qO- http://localhost:8080/host | grep -q pair', interval: 1s }

  exits: { <<: *probe, profiles: [exits], command: sh -c "true && probe -fails=1 && true" }
  panics: { <<: *probe, profiles: [panics], command: sh -c "probe -panic || sleep 1000" }
  retries: { <<: *probe, profiles: [retries], command: sh -c "until probe -job -fails=3; do sleep 1; done; exec probe" }
  silent: { <<: *probe, profiles: [silent], command: 'sh -c "[ -f /starts ] || probe -lives=8s"', restart: on-failure, ports: [80] }
