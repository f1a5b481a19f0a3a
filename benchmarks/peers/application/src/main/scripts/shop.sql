-- The sizes must match the constants of the class Shop.
create table category (id bigint primary key, name text);
create table brand (id bigint primary key, name text);
create table customer (id bigint primary key, name text);
create table product (id bigint primary key, version int, name text, description text, price int,
    category_id bigint references category, brand_id bigint references brand);
create table variant (id bigint primary key, version int, name text, stock int, product_id bigint references product);
create table review (id bigint primary key, text text, product_id bigint references product);
create table purchase (id bigint primary key, price int, customer_id bigint references customer, variant_id bigint references variant);
create sequence purchase_seq increment 50;
create table bundle (id bigint primary key, name text);
create table part (id bigint primary key, name text, bundle_id bigint references bundle);
create table concord_outbox (id varchar(36) primary key, cache_name varchar(512) not null, item_key bytea, query_space int not null);
create table concord_lease (id int primary key, token bigint not null);

insert into category select i, 'Category ' || i from generate_series(0, 24) i;
insert into brand select i, 'Brand ' || i from generate_series(0, 46) i;
insert into customer select i, 'Customer ' || i from generate_series(0, 999) i;
insert into product select i, 0, 'Product ' || i || ', model ' || i % 100 || ', new', repeat(md5(i::text), 10), 500 + i * 37 % 9000, i % 25, i % 47
    from generate_series(0, 999) i;
insert into variant select i, 0, 'Size ' || i % 3, 1000000, i / 3 from generate_series(0, 2999) i;
insert into review select i, repeat(md5(i::text), 5), i / 5 from generate_series(0, 4999) i;
insert into bundle select i, 'Bundle ' || i from generate_series(0, 99) i;
insert into part select i, 'Part ' || i, i / 100 from generate_series(0, 9999) i;

create index on product (category_id, id);
create index on variant (product_id);
create index on review (product_id);
create index on part (bundle_id);
vacuum analyze;
