# A campaign each night on Kubernetes, in sixteen pods that share the seeds, and a job in the morning that puts what they found
# into buckets. The image holds Go and, in /src, a module that has the command as a tool:
#
#   go mod edit -tool github.com/terrella-go/terrella/cmd/terrella
#   go mod tidy
#
# The image is also the cache. It has the servers of a compose file and the shells of its start scripts, of which you can leave
# out what your tests don't use. One short campaign fills it with Terrella's toolchain, tools and data directories:
#
#   FROM golang:1.27
#   RUN apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install -qy --no-install-recommends \
#       postgresql redis-server mariadb-server nginx locales dash bash
#   ENV HOME=/cache
#   WORKDIR /src
#   COPY . .
#   RUN go tool terrella version && { go tool terrella fuzz ./... --runs 1 --out /tmp/found || true; }
#
# An indexed job tells each pod its number, JOB_COMPLETION_INDEX, and not how many there are: JOB_COMPLETIONS has to be the same
# as completions.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: terrella
spec:
  accessModes:
    - ReadWriteMany
  resources:
    requests:
      storage: 10Gi
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: terrella-fuzz
spec:
  schedule: "17 1 * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      completionMode: Indexed
      completions: 16
      parallelism: 16
      backoffLimitPerIndex: 2
      activeDeadlineSeconds: 7200
      template:
        spec:
          restartPolicy: Never
          containers:
            - name: fuzz
              image: registry.example.com/service-tests:latest
              workingDir: /src
              command: ["sh", "-c"]
              args:
                # The job's name ends in a number that all its pods have in common: it seeds the campaign. A pod that is
                # started again runs its own share again. Failures, 1 and 4, are for the job in the morning. The go command
                # also exits with 1 if it can't build the tool, so that comes first.
                - |
                  go tool terrella version || exit 3
                  out="/found/$JOB_NAME/$JOB_COMPLETION_INDEX" code=0
                  go tool terrella fuzz ./... --for 60m --seed "${JOB_NAME##*-}" --out "$out" || code=$?
                  case $code in
                    0|1|4) test -f "$out/campaign.json" || { echo "The campaign left no campaign.json."; exit 3; } ;;
                    *) exit "$code" ;;
                  esac
              env:
                - name: JOB_COMPLETIONS
                  value: "16"
                - name: JOB_NAME
                  valueFrom:
                    fieldRef:
                      fieldPath: metadata.labels['batch.kubernetes.io/job-name']
                - name: HOME
                  value: /cache
              resources:
                requests:
                  cpu: "4"
                  memory: 4Gi
                limits:
                  memory: 10Gi
              volumeMounts:
                - name: found
                  mountPath: /found
          volumes:
            - name: found
              persistentVolumeClaim:
                claimName: terrella
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: terrella-triage
spec:
  schedule: "17 4 * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 0
      activeDeadlineSeconds: 3600
      template:
        spec:
          restartPolicy: Never
          containers:
            - name: triage
              image: registry.example.com/service-tests:latest
              workingDir: /src
              command: ["sh", "-c"]
              args:
                # The last night's folder has the highest number. The job fails as long as a bucket is open.
                - |
                  run=$(ls -d /found/terrella-fuzz-* | sort -V | tail -n 1)
                  go tool terrella triage "$run" --run "$(basename "$run")" --findings /found/findings.json --rerun --junit "$run/junit.xml" --artifacts "$run/failures"
              env:
                - name: HOME
                  value: /cache
              volumeMounts:
                - name: found
                  mountPath: /found
          volumes:
            - name: found
              persistentVolumeClaim:
                claimName: terrella
