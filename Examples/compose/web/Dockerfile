# This image has Perl and redis-cli, so that the example needs no other.
FROM redis:7
COPY server.pl /
USER 65534
ENTRYPOINT ["perl", "/server.pl"]
