use IO::Socket::INET;

$SIG{PIPE} = "IGNORE";
my $server = IO::Socket::INET->new(LocalPort => 8000, Listen => 64, ReuseAddr => 1) or die "port 8000: $!";
while (my $client = $server->accept) {
    next unless <$client>;
    while (<$client>) { last if /^\r?$/ }
    my $visits = `redis-cli -h cache incr visits`;
    print $client "HTTP/1.0 200 OK\r\n\r\n$ENV{GREETING}, visitor $visits";
    print STDERR "visit $visits";
}
