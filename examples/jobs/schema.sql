-- A worker that must not send an invoice twice also puts its name into the column once.
create table sent (invoice text not null, once text unique);
