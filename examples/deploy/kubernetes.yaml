{
  "apiVersion": "v1",
  "kind": "List",
  "items": [
    {
      "apiVersion": "v1",
      "kind": "Service",
      "metadata": {"name": "parley", "labels": {"app": "parley"}},
      "spec": {
        "clusterIP": "None",
        "publishNotReadyAddresses": true,
        "selector": {"app": "parley"},
        "ports": [{"name": "peers", "port": 7000}, {"name": "metrics", "port": 9100}]
      }
    },
    {
      "apiVersion": "apps/v1",
      "kind": "StatefulSet",
      "metadata": {"name": "parley", "labels": {"app": "parley"}},
      "spec": {
        "serviceName": "parley",
        "replicas": 4,
        "podManagementPolicy": "Parallel",
        "selector": {"matchLabels": {"app": "parley"}},
        "template": {
          "metadata": {
            "labels": {"app": "parley"},
            "annotations": {"prometheus.io/scrape": "true", "prometheus.io/port": "9100", "prometheus.io/path": "/metrics"}
          },
          "spec": {
            "terminationGracePeriodSeconds": 10,
            "automountServiceAccountToken": false,
            "securityContext": {"runAsNonRoot": true, "runAsUser": 10001, "runAsGroup": 10001, "fsGroup": 10001},
            "containers": [
              {
                "name": "node",
                "image": "parley:latest",
                "imagePullPolicy": "IfNotPresent",
                "env": [{"name": "NODE_ID", "valueFrom": {"fieldRef": {"fieldPath": "metadata.labels['apps.kubernetes.io/pod-index']"}}}],
                "command": ["sh", "-c", "exec parley node --cluster /etc/parley/cluster.json --id $NODE_ID --key /etc/parley-key/node.key --out /var/lib/parley --metrics 0.0.0.0:9100 --quiet --log-level info"],
                "ports": [{"name": "peers", "containerPort": 7000}, {"name": "metrics", "containerPort": 9100}],
                "startupProbe": {"httpGet": {"path": "/metrics", "port": "metrics"}, "periodSeconds": 2, "failureThreshold": 60},
                "readinessProbe": {"httpGet": {"path": "/readyz", "port": "metrics"}, "periodSeconds": 2},
                "livenessProbe": {"httpGet": {"path": "/metrics", "port": "metrics"}, "periodSeconds": 10, "failureThreshold": 3},
                "resources": {"requests": {"cpu": "100m", "memory": "64Mi"}, "limits": {"memory": "512Mi"}},
                "securityContext": {"allowPrivilegeEscalation": false, "readOnlyRootFilesystem": true},
                "volumeMounts": [
                  {"name": "cluster", "mountPath": "/etc/parley", "readOnly": true},
                  {"name": "keys", "mountPath": "/etc/parley-key/node.key", "subPathExpr": "$(NODE_ID).key", "readOnly": true},
                  {"name": "data", "mountPath": "/var/lib/parley"}
                ]
              }
            ],
            "volumes": [
              {"name": "cluster", "configMap": {"name": "parley-cluster"}},
              {"name": "keys", "secret": {"secretName": "parley-keys", "defaultMode": 256}}
            ]
          }
        },
        "volumeClaimTemplates": [
          {
            "metadata": {"name": "data"},
            "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}
          }
        ]
      }
    }
  ]
}
