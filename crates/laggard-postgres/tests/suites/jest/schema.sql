create table note (id serial primary key, body text);
