update product set price = price * 100;
