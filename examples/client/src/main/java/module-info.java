module com.example.orders {
    requires cache.api;

    opens com.example.orders;
}
