create table t (a int);
create tabel u;
