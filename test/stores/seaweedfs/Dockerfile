FROM scratch
COPY fix /fix
WORKDIR /data
