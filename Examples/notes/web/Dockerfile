# This image has Perl and psql, so that the example needs no other.
FROM postgres:17
COPY . /app
USER 65534
ENTRYPOINT ["perl", "/app/server.pl"]
