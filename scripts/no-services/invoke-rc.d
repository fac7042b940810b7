#!/bin/sh
# scripts/engine puts this script before the real invoke-rc.d on the PATH, so that the packages it installs start no service.
exit 0
