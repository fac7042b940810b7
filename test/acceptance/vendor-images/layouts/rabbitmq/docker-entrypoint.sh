#!/bin/sh
# Like the official entry point, this gives the data to the user rabbitmq and becomes that user, which needs capabilities.
set -eu
case "$(id -u) $1" in
  '0 rabbitmq'*)
    chown -R rabbitmq /var/lib/rabbitmq
    exec setpriv --reuid rabbitmq --regid rabbitmq --init-groups "$0" "$@"
    ;;
esac
RUNNING_UNDER_SYSTEMD=true exec "$@"
