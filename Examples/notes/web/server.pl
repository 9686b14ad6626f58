# POST /WORD adds a note. Every request is answered with the number of notes and the last one.
use IO::Socket::INET;

$SIG{PIPE} = "IGNORE";
my $server = IO::Socket::INET->new(LocalPort => 8000, Listen => 64, ReuseAddr => 1) or die "port 8000: $!";
while (my $client = $server->accept) {
    my $request = <$client> or next;
    while (<$client>) { last if /^\r?$/ }
    system "psql", "-qc", "insert into notes (body) values ('$1')" if $request =~ m{^POST /(\w+) };
    my $page = `psql -Atc "select count(*) over () || ' notes, the last is ' || body from notes order by id desc limit 1"`;
    print $client $? ? "HTTP/1.0 500 Error\r\n\r\nthe database query has failed\n" : "HTTP/1.0 200 OK\r\n\r\n$page";
}
