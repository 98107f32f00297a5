create table log (id int primary key);
