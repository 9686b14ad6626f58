# Answers each request with its version and the number of the visitor, which the database counts.
use IO::Socket::INET;
die "this version is broken\n" if $ENV{VERSION} eq "bad";
my $db = IO::Socket::INET->new("db:6379") or die "db: $@\n";
my $server = IO::Socket::INET->new(LocalPort => 8000, Listen => 64, ReuseAddr => 1) or die "$@\n";
while (my $client = $server->accept) {
  my $line;
  1 while defined($line = <$client>) && $line ne "\r\n";
  next unless defined $line;
  print $db "INCR visitors\r\n";
  my ($count) = <$db> =~ /(\d+)/;
  print $client "HTTP/1.0 200 OK\r\n\r\n$ENV{VERSION} $count\n";
}
