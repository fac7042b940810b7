# These jobs run suite.yaml in shards, and merge their results. `ordeal init` writes them to .gitlab/ordeal.yml, for .gitlab-ci.yml to include.
# They run in the stage `test` of every pipeline. Only systems in containers need the service docker:29-dind and its variables.
ordeal-shard:
  image: node:24-trixie
  parallel: 2
  timeout: 40m
  # A runner of your own needs `privileged = true`, and "/certs/client" in `volumes`, under [runners.docker] in its config.toml.
  # GitLab's hosted runners have an MTU of 1360. With a larger one, the downloads of an image's build hang.
  services: [{ name: "docker:29-dind", command: [--mtu=1360] }]
  variables:
    ORDEAL_CONTAINERS: required
    DOCKER_HOST: tcp://docker:2376
    DOCKER_TLS_CERTDIR: /certs
    DOCKER_CERT_PATH: /certs/client
    DOCKER_TLS_VERIFY: "1"
  before_script:
    # Only cells with `compose` need this.
    - apt-get update -qq && apt-get install -y -qq --no-install-recommends docker-compose
    - npm ci
  script:
    - npx --no-install ordeal suite suite.yaml --out shards --exit-zero
  artifacts:
    when: always
    paths: [shards]

ordeal-merge:
  image: node:24-trixie
  needs: [ordeal-shard]
  when: always
  # The baseline is always that of the default branch, or a branch's own failure would be an old one at its next push.
  cache:
    - { key: ordeal-$CI_DEFAULT_BRANCH, policy: pull, unprotect: true, paths: [result/result.json] }
    - { key: ordeal-$CI_COMMIT_REF_SLUG, policy: push, unprotect: true, when: always, paths: [result/result.json] }
  before_script:
    - npm ci
  script:
    - if [ "$CI_COMMIT_BRANCH" != "$CI_DEFAULT_BRANCH" ]; then GATE=--fail-on-new; fi
    - npx --no-install ordeal merge shards --out result --baseline result $GATE
  artifacts:
    when: always
    expose_as: ordeal
    paths: [result/]
    reports:
      junit: result/junit.xml
      codequality: result/code-quality.json
