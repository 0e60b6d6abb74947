create table holdfast_fences (
  lock_name varchar(512) not null primary key,
  token bigint not null,
  used_at timestamp with time zone not null
);
