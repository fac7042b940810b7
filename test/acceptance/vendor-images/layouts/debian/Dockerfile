# Stands in for debian:trixie-slim. BASE is ordeal's own Debian image, which has the same minimal set of packages.
ARG BASE
FROM ${BASE}
CMD ["bash"]
