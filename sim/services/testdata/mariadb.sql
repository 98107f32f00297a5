create table log (id int primary key);
insert into log values (-1);
