# `kubectl apply -f sweep-job.yaml` plays 100 shards, at most 20 at once. `laggard sweep merge` on the volume joins them.
# If shards are missing, delete the Job and apply it again: laggard skips complete shards.
apiVersion: batch/v1
kind: Job
metadata:
  name: sweep
spec:
  completionMode: Indexed
  completions: 100
  parallelism: 20
  backoffLimitPerIndex: 3
  podFailurePolicy:
    rules:
      - action: Ignore # An eviction, preemption or drain does not count as a try.
        onPodConditions:
          - type: DisruptionTarget
      - action: FailJob # Exit status 2 means refused input: every shard would fail alike.
        onExitCodes:
          containerName: laggard
          operator: In
          values: [2]
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: laggard
          image: laggard:0.3.0 # Name your own image, with `laggard` on its PATH.
          command:
            - laggard
            - sweep
            - quorum
            - --over=levels=one,quorum,all
            - --seeds=1..100000
            - --shard=$(JOB_COMPLETION_INDEX)/100 # Kubernetes fills in the index; the image needs no shell.
            - --threads=1 # Keep this equal to the cpu request.
            - --checkpoint=/results
          resources:
            requests: {cpu: "1", memory: 256Mi}
          volumeMounts:
            - {name: results, mountPath: /results}
      volumes:
        - name: results
          persistentVolumeClaim: {claimName: sweep-results} # Create this claim first, as ReadWriteMany.
