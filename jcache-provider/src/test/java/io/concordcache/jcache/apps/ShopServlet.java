package io.concordcache.jcache.apps;

import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;

/** Runs an {@link Application} in Tomcat: each request stores a product and returns the previous one. */
public final class ShopServlet extends HttpServlet {
    private static final long serialVersionUID = 1;

    private transient Application application;

    @Override
    public void init() {
        application = new Application("");
    }

    @Override
    protected void doGet(HttpServletRequest request, HttpServletResponse response) throws IOException {
        response.getWriter().print(application.apply(request.getParameter("name")));
    }

    @Override
    public void destroy() {
        application.close();
    }
}
