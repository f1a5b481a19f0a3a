module com.example.codec {
    requires io.concordcache.raft;
}
