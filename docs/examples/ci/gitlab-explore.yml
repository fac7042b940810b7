# This job looks for bugs in scheduled pipelines, such as a nightly one. `ordeal init` adds it to the jobs of gitlab.yml.
ordeal-explore:
  extends: ordeal-shard
  parallel: 1
  timeout: 90m
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  script:
    - npx --no-install ordeal suite explore.yaml --out analysis
  artifacts:
    paths: [analysis]
    reports:
      junit: analysis/junit.xml
