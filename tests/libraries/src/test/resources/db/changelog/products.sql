--liquibase formatted sql

--changeset shop:1 labels:v1
create table product (id bigint primary key, price int, name varchar(255));
insert into product values (1, 10, 'tea'), (2, 20, 'rice');

--changeset shop:2 labels:v2
update product set price = price * 100;
