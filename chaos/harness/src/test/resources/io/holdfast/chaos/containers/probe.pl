# Usage: perl probe.pl echo        returns every datagram to its sender
#        perl probe.pl ADDRESS N   sends N numbered datagrams there in 2 s, and prints a line for each that comes
#                                  back: its number (-1 if it is damaged), when it was sent and when it came back, in ms
use strict;
use warnings;
use Socket;
use Time::HiRes 'time';

my ($address, $count) = @ARGV;
socket my $socket, AF_INET, SOCK_DGRAM, 0 or die $!;
setsockopt $socket, SOL_SOCKET, $_, 8 << 20 or die $! for 32, 33;    # SO_SNDBUFFORCE, SO_RCVBUFFORCE
if ($address eq 'echo') {
  bind $socket, pack_sockaddr_in(7, INADDR_ANY) or die $!;
  exit if fork;
  while (my $sender = recv $socket, my $bytes, 2000, 0) { send $socket, $bytes, 0, $sender }
  die $!;
}

my ($start, @sent) = time;
sub datagram { pack('N', $_[0]) x 250 }
sub now { int 1000 * (time - $start) }

sub receive_until_quiet {
  vec(my $wanted = '', fileno $socket, 1) = 1;
  while (select my $readable = $wanted, undef, undef, $_[0]) {
    defined recv $socket, my $bytes, 2000, MSG_DONTWAIT or next;    # A wrong checksum shows only now.
    my $number = unpack 'N', $bytes;
    print $bytes eq datagram($number) ? "$number $sent[$number] " : '-1 0 ', now(), "\n";
  }
}

for my $number (0 .. $count - 1) {
  push @sent, now();
  send $socket, datagram($number), 0, pack_sockaddr_in(7, inet_aton $address) or die $!;
  receive_until_quiet(2 / $count);
}
receive_until_quiet(1);
