services:
  direct: { build: ., image: terrella.test/own }
  scripted:
    image: terrella.test/own
    user: "0"
    environment: { COLOUR: green }
    command: [sh, -c, 'echo generated >page.txt && exec setpriv --reuid 7 --regid 7 --clear-groups app scripted']
    healthcheck: { test: "app check && true", interval: 1s }
