# Imitates netem for the packets that iptables sends to NFQUEUE 1. Needs only perl-base, NET_ADMIN and NET_RAW.
# Usage: perl shaper.pl DIRECTORY DELAY_MILLIS JITTER_MILLIS REORDER_PERCENT DUPLICATE_PERCENT CORRUPT_PERCENT
# Returns when it has the queue, and goes on in the background while DIRECTORY/on exists. Meanwhile it holds a lock on
# DIRECTORY/lock, and DIRECTORY/count says how many packets it has affected.
use strict;
use warnings;
use Fcntl 'LOCK_EX';
use Socket;

use constant {    # From linux/netlink.h and linux/netfilter/nfnetlink_queue.h.
  NETLINK => 16, NETFILTER => 12, RCVBUFFORCE => 33, NO_ENOBUFS => 5, SOL_NETLINK => 270, REQUEST => 1, ACK => 4,
  PACKET => 0x300, VERDICT => 0x301, CONFIG => 0x302,
  CFG_CMD => 1, CFG_PARAMS => 2, CFG_MAXLEN => 3, BIND => 1, COPY_PACKET => 2,
  PACKET_HDR => 1, VERDICT_HDR => 2, PAYLOAD => 10, ACCEPT => 1,
};
use constant { QUEUE => 1, HELD_MAX => 16_384, PACKET_BYTES_MAX => 65_535, IP_HEADER_BITS => 160 };

my ($directory, $delay, $jitter, $reorder, $duplicate, $corrupt) = @ARGV;
my @held;    # by due time
my $affected = 0;

open my $uptime, '<', '/proc/uptime' or die "/proc/uptime: $!\n";
open my $lock, '>', "$directory/lock" or die "$directory: $!\n";
flock $lock, LOCK_EX or die "flock: $!\n";
socket my $raw, AF_INET, SOCK_RAW, Socket::IPPROTO_RAW or die "no raw socket: $!\n";
socket my $kernel, NETLINK, SOCK_RAW, NETFILTER or die "no netlink socket: $!\n";
setsockopt $kernel, SOL_SOCKET, RCVBUFFORCE, 16 << 20 or setsockopt $kernel, SOL_SOCKET, SO_RCVBUF, 16 << 20;
setsockopt $kernel, SOL_NETLINK, NO_ENOBUFS, 1;

sub request {
  my ($type, $flags, %attributes) = @_;
  my $body = join '', map { pack 'S S a* x!4', 4 + length $attributes{$_}, $_, $attributes{$_} } keys %attributes;
  send $kernel, pack('L S S x10 n a*', 20 + length $body, $type, REQUEST | $flags, QUEUE, $body), 0 or die "send: $!\n";
}

sub attributes {
  my ($message) = @_;
  my %attributes;
  for (my $at = 20; $at < length $message;) {
    my ($length, $type) = unpack "x$at S S", $message;
    $attributes{$type} = substr $message, $at + 4, $length - 4;
    $at += ($length + 3) & ~3;
  }
  return %attributes;
}

# The finest clock of perl-base has steps of 10 ms. 'perl -MTime::HiRes' gives exact delays.
my $exact = defined &Time::HiRes::time;

sub now_millis {
  return 1000 * Time::HiRes::time() if $exact;
  sysseek $uptime, 0, 0 and sysread $uptime, my $seconds, 64 or die "/proc/uptime: $!\n";
  return sprintf '%.0f', 1000 * (split ' ', $seconds)[0];
}

# The first packet is always hit, so that the fault shows on a quiet link too.
sub hits { return $_[0] && (!$affected || rand(100) < $_[0]) }

sub hold {
  my %packet = attributes(@_);
  my $bytes = $packet{+PAYLOAD};
  my %verdict = (VERDICT_HDR, pack 'N a4', ACCEPT, $packet{+PACKET_HDR});
  if (hits($corrupt)) {
    vec($bytes, IP_HEADER_BITS + int rand(8 * length($bytes) - IP_HEADER_BITS), 1) ^= 1;
    $verdict{+PAYLOAD} = $bytes;
    $affected++;
  }
  # The copy arrives over loopback, which bypasses the queue.
  $affected++ if hits($duplicate) && send $raw, $bytes, 0, pack_sockaddr_in(0, unpack 'x16 a4', $bytes);
  my $normal = rand(2) + rand(2) + rand(2) - 3;    # nearly, with a standard deviation of 1
  my $millis = rand(100) < $reorder ? 0 : $delay + $jitter * $normal;
  $affected++ if $millis > 0;
  my ($due, $place) = (now_millis() + $millis, scalar @held);
  $place-- while $place && $held[$place - 1]{due} > $due;
  splice @held, $place, 0, { due => $due, verdict => \%verdict };
}

sub release { request(VERDICT, 0, %{ (shift @held)->{verdict} }) }

# Returns whether a message came in time.
sub receive {
  my ($seconds) = @_;
  vec(my $readable = '', fileno $kernel, 1) = 1;
  return 0 if select($readable, undef, undef, $seconds) < 1;
  sysread $kernel, my $message, 2 * PACKET_BYTES_MAX or die "read: $!\n";
  hold($message) if unpack('x4 S', $message) == PACKET;
  return 1;
}

sub report {
  open my $count, '>', "$directory/next" or die "$directory: $!\n";
  print $count $affected;
  close $count and rename "$directory/next", "$directory/count" or die "$directory: $!\n";
}

request(CONFIG, ACK, CFG_CMD, pack('C x3', BIND), CFG_PARAMS, pack('N C', PACKET_BYTES_MAX, COPY_PACKET),
  CFG_MAXLEN, pack('N', HELD_MAX));
sysread $kernel, my $response, 4096 or die "read: $!\n";
die "no NFQUEUE: $!\n" if ($! = -unpack 'x16 l', $response) != 0;
report();
exit if fork // die "fork: $!\n";
open STDOUT, '>', '/dev/null' and open STDERR, '>', "$directory/errors" or die "$directory: $!\n";

for (my $reported = 0; -e "$directory/on";) {
  receive(!@held ? 0.1 : $exact ? ($held[0]{due} - now_millis()) / 1000 : 0.005);
  my $now = now_millis();
  release() while @held && $held[0]{due} <= $now;
  next if $now < $reported + 100;
  report();
  $reported = $now;
}
1 while receive(0);
release() while @held;
close $kernel;    # Before the lock, so that the next shaper can have the queue.
