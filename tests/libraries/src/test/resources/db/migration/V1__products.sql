create table product (id bigint primary key, price int, name varchar(255));
insert into product values (1, 10, 'tea'), (2, 20, 'rice');
