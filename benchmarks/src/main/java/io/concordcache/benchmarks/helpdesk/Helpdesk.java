package io.concordcache.benchmarks.helpdesk;

import io.concordcache.benchmarks.statements.Model;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.hibernate.Session;
import org.hibernate.query.SelectionQuery;

/** The application's code for one request, on Hibernate's own API. */
final class Helpdesk {
    private final Session session;
    private final Request request;
    private final Model.Caching caching;

    Helpdesk(Session session, Request request, Model.Caching caching) {
        this.session = session;
        this.request = request;
        this.caching = caching;
    }

    /** Returns the lines of the page, of which a write has none. */
    List<String> serve() {
        List<Object> page = new ArrayList<>();
        switch (request.action()) {
            case SHOW_CUSTOMER -> page.add(customerByEmail());
            case SHOW_ORDERS -> {
                page.addAll(firstPage("from Purchase where customer.id = ?1 order by id desc", request.customer()));
                page.add(count("select count(*) from Purchase where customer.id = ?1", request.customer()));
            }
            case SHOW_ORDER -> page.add(session.find(Purchase.class, request.order()));
            case SHOW_PROJECT -> {
                page.addAll(firstPage(
                        "from Ticket where project.id = ?1 and status = ?2 order by id desc",
                        request.project(),
                        request.status()));
                page.add(count(
                        "select count(*) from Ticket where project.id = ?1 and status = ?2",
                        request.project(),
                        request.status()));
            }
            case SHOW_TICKET -> {
                page.add(ticket());
                page.addAll(query("from Remark where ticket.id = ?1 order by id", Remark.class, request.ticket())
                        .list());
            }
            case SHOW_ASSIGNED ->
                page.addAll(firstPage("from Ticket where assignee.id = ?1 order by id desc", request.agent()));
            case SHOW_COUNTS ->
                query(
                                "select status, count(*) from Ticket where project.id = ?1 group by status order by status",
                                Object[].class,
                                request.project())
                        .list()
                        .forEach(row -> page.add(Arrays.toString(row)));
            case SHOW_LATEST -> page.addAll(firstPage("from Purchase order by id desc"));
            case SHOW_SEARCH ->
                page.addAll(firstPage("from Ticket where title like ?1 order by id desc", request.pattern()));
            case SHOW_UNIQUE ->
                page.addAll(firstPage(
                        "from Purchase where customer.id = ?1 and cents < ?2 order by id desc",
                        request.customer(),
                        request.choice()));
            case LOG_IN -> customerByEmail().logins++;
            case ADD_ORDER -> session.persist(Purchase.of(customer(), request.choice()));
            case ADD_TICKET ->
                session.persist(Ticket.of(
                        session.getReference(Project.class, request.project()), customer(), agent(), request.title()));
            case ADD_REMARK -> session.persist(ticket().addRemark(request.title()));
            case CHANGE_STATUS -> ticket().advanceStatus();
            case ASSIGN -> ticket().assignTo(agent());
            case COUNT_VIEW -> ticket().views++;
        }
        return page.stream().map(Object::toString).toList();
    }

    private Customer customerByEmail() {
        return query("from Customer where email = ?1", Customer.class, request.email())
                .getSingleResult();
    }

    private Customer customer() {
        return session.find(Customer.class, request.customer());
    }

    private Ticket ticket() {
        return session.find(Ticket.class, request.ticket());
    }

    private Agent agent() {
        return session.getReference(Agent.class, request.agent());
    }

    private List<Object> firstPage(String hql, Object... parameters) {
        return query(hql, Object.class, parameters)
                .setMaxResults(Request.PAGE_SIZE)
                .list();
    }

    private long count(String hql, Object... parameters) {
        return query(hql, Long.class, parameters).getSingleResult();
    }

    private <T> SelectionQuery<T> query(String hql, Class<T> type, Object... parameters) {
        SelectionQuery<T> query = caching.hint(session.createSelectionQuery(hql, type));
        for (int i = 0; i < parameters.length; i++) {
            query.setParameter(i + 1, parameters[i]);
        }
        return query;
    }
}
